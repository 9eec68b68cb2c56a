version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule:
      interval: weekly
    groups:
      # These packages are released together, and work only together.
      opentelemetry:
        patterns: ["@opentelemetry/*"]
      minor:
        update-types: [minor, patch]
    ignore:
      # A new major version of Node needs the checks that CONTRIBUTING.md describes.
      - dependency-name: node
        update-types: ["version-update:semver-major"]
      - dependency-name: "@types/node"
        update-types: ["version-update:semver-major"]
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
