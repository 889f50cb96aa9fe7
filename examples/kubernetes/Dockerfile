# The image for the manifests in this directory. Build it from the root of the repository:
#
#   docker build -f examples/kubernetes/Dockerfile -t registry.example/kv:1 .
FROM golang:1.27 AS build
WORKDIR /src
COPY . .
RUN CGO_ENABLED=0 go build -trimpath -o /out/ ./examples/kv ./examples/orders ./examples/polls ./clusterd/pandoctl

# The Job in orders-restore.yaml needs a shell and tar.
FROM alpine:3
COPY --from=build /out/ /bin/
USER 1000:1000
ENTRYPOINT ["/bin/kv"]
