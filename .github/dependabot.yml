version: 2
updates:
  # The nested modules depend on the root module, so run .ci/run tidy on these pull requests.
  - package-ecosystem: gomod
    directory: /
    schedule:
      interval: monthly
    groups:
      modules:
        patterns: ["*"]
    ignore:
      # See clusterd/architecture.md#the-version-of-protoactor-go.
      - dependency-name: github.com/asynkron/protoactor-go
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
