name: Nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  list:
    runs-on: ubuntu-latest
    timeout-minutes: 5
    outputs:
      shards: ${{ steps.list.outputs.shards }}
    steps:
      - uses: actions/checkout@v7
      - id: list
        run: echo "shards=$(node test/run.mjs --list-shards)" >>"$GITHUB_OUTPUT"
  shard:
    needs: list
    strategy:
      fail-fast: false
      matrix:
        shard: ${{ fromJSON(needs.list.outputs.shards) }}
    runs-on: ubuntu-latest
    timeout-minutes: 70
    # The tests install agents from Debian as root, and create network namespaces.
    container:
      image: node:26-bookworm
      options: --privileged --init
    env:
      REQUIRE: interop,netns,vscode,platforms
    steps:
      - uses: actions/checkout@v7
      # Nomad and the programs of other platforms come from conda-forge.
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      # The rings' scenes build a member on dskit.
      - uses: actions/setup-go@v7
        with:
          go-version-file: test/ring-member/go.mod
          cache-dependency-path: test/ring-member/go.sum
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: node test/run.mjs --full install agents vscode
      # The random histories take further seeds from the date.
      - run: echo "LK_NIGHT=$(date -u +%y%m%d)" >>"$GITHUB_ENV"
      - run: npm run test:full -- --shard ${{ matrix.shard }}
        timeout-minutes: 45
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: results-${{ matrix.shard }}
          path: out/results
