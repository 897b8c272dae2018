name: Release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
jobs:
  test:
    uses: ./.github/workflows/ci.yml
  release:
    needs: test
    permissions:
      contents: write
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - name: Compare the tag with the version
        run: |
          version="v$(node -p 'require("./package.json").version')"
          [ "$GITHUB_REF_NAME" = "$version" ] || { echo "The tag is $GITHUB_REF_NAME, but package.json has $version." >&2; exit 1; }
      - name: Pack
        run: LK_REPOSITORY="$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" npm run package
      - name: Attach both packages to the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          awk -v title="## ${GITHUB_REF_NAME#v}" '/^## / { isOurs = $0 == title; next } isOurs' CHANGELOG.md >dist/notes.md
          gh release create "$GITHUB_REF_NAME" --verify-tag --notes-file dist/notes.md dist/lanekeeper.vsix dist/lanekeeper-*.tgz
