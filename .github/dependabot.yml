version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule:
      interval: weekly
    versioning-strategy: increase
    groups:
      # A second copy of a shared package would be bundled beside the first.
      aws:
        patterns: ["@aws-sdk/*", "@smithy/*"]
      opentelemetry:
        patterns: ["@opentelemetry/*"]
      pages:
        patterns: ["@codemirror/*", "@lezer/*", "@tanstack/*", solid-js, "@solidjs/*"]
      bundlers:
        patterns: [vite, "rolldown*"]
    # docs/DEPENDENCIES.md has the reasons.
    ignore:
      - dependency-name: "@types/node"
        update-types: ["version-update:semver-major"]
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
