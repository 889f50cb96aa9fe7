# The build context is the root of the module, and PACKAGE is the program's directory in it.
FROM golang:1.27 AS build
WORKDIR /src
COPY . .
ARG PACKAGE=.
ENV CGO_ENABLED=0 GOCACHE=/cache
# -mod=mod adds the dependencies of pandoctl, which a tidy module lacks.
RUN --mount=type=cache,target=/go/pkg/mod --mount=type=cache,target=/cache \
    go build -trimpath -o /out/service "$PACKAGE" && \
    go build -trimpath -mod=mod -o /out/pandoctl github.com/pando-go/pando/clusterd/pandoctl

FROM alpine:3
# A new volume takes its owner from this directory.
RUN mkdir /data && chown 1000:1000 /data
COPY --from=build /out/ /usr/local/bin/
USER 1000:1000
ENTRYPOINT ["/usr/local/bin/service"]
