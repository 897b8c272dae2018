# Tested: the two scripts were run in a shell. Nothing was run by GitHub.
name: Lanekeeper
description: Finds what in agent configs could make two gossip pools one, and marks it in the pull request.
inputs:
  places:
    description: Folders and files to lint, with blanks between them.
    default: .
  fail-on:
    description: Findings that fail the step, error or warning.
    default: error
  baseline:
    description: A file of accepted findings and joins, from lanekeeper lint --write-baseline.
    default: ""
  since:
    description: The commit that changed values are compared with. The checkout must have it. By default, the base of the pull request.
    default: ${{ github.event.pull_request.base.sha }}
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v7
      with:
        node-version: 26
        # It would look for a lock file in the repository that is linted.
        package-manager-cache: false
    - run: npm ci --ignore-scripts --no-audit --no-fund && node esbuild.mjs
      shell: bash
      working-directory: ${{ github.action_path }}
    - run: |
        # GitHub merges a pull request into the newest commit of its branch. The event's base may be an older one.
        if [ "$SINCE" = "$EVENT_BASE" ] && merged=$(git rev-parse --quiet --verify HEAD^2 2>/dev/null) && [ "$merged" = "$EVENT_HEAD" ]; then
          SINCE=HEAD^1
        fi
        node "$GITHUB_ACTION_PATH/dist/lanekeeper.cjs" lint --format github --fail-on "$FAIL_ON" ${SINCE:+"--since=$SINCE"} ${BASELINE:+"--baseline=$BASELINE"} $PLACES
      shell: bash
      env:
        PLACES: ${{ inputs.places }}
        FAIL_ON: ${{ inputs.fail-on }}
        BASELINE: ${{ inputs.baseline }}
        SINCE: ${{ inputs.since }}
        EVENT_BASE: ${{ github.event.pull_request.base.sha }}
        EVENT_HEAD: ${{ github.event.pull_request.head.sha }}
