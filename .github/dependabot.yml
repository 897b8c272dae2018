version: 2
updates:
  # If a bundled package changes, the build fails until `npm run notices` has renewed ThirdPartyNotices.txt.
  - package-ecosystem: npm
    directory: /
    schedule:
      interval: monthly
    groups:
      minor-and-patch:
        update-types: [minor, patch]
    ignore:
      # These follow the oldest VS Code in `engines`, whose Node runs the extension and its command line.
      - dependency-name: "@types/vscode"
      - dependency-name: commander
        update-types: ["version-update:semver-major"]
      - dependency-name: "@types/node"
        update-types: ["version-update:semver-major"]
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
