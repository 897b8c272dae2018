/**
 * The texts that the command *Copy CI Snippet…* (`helpCommands.ts`) puts on the clipboard: a GitHub Actions workflow
 * and a pre-commit hook, each of which runs `lanekeeper lint` on a repository's agent configs.
 *
 * No VS Code here: this file doesn't import `vscode`, so plain unit tests can load it. The texts stay English (they aren't
 * translated), because they are config files.
 */
import { t } from "../../webview/l10n.ts";

export interface CiSnippet {
  readonly id: "githubActions" | "preCommit";
  readonly label: string;
  readonly detail: string;
  /** The file to paste it into. */
  readonly file: string;
  readonly text: string;
}

/**
 * Runs the linter from a package file that the user commits to their repository, so the pipeline needs no npm
 * registry.
 */
const LINT = "npx --yes --package ./tools/lanekeeper.tgz lanekeeper lint";
const KEPT =
  "# Once: `npm run package` of Lanekeeper writes dist/lanekeeper-*.tgz; commit it as tools/lanekeeper.tgz.";

export const CI_SNIPPETS: readonly CiSnippet[] = [
  {
    id: "githubActions",
    label: "GitHub Actions",
    detail: t`shows findings on the lines of a pull request`,
    file: ".github/workflows/lanekeeper.yml",
    text: `name: lanekeeper
on: [push, pull_request]
jobs:
  lint:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      ${KEPT}
      - run: ${LINT} --format github --fail-on error .
`,
  },
  {
    id: "preCommit",
    label: "pre-commit",
    detail: t`blocks commits that could merge two pools`,
    file: ".pre-commit-config.yaml",
    text: `repos:
  - repo: local
    hooks:
      - id: lanekeeper
        name: lanekeeper lint
        ${KEPT}
        # All files of the fleet count, whichever of them changed.
        entry: ${LINT} --fail-on error .
        language: system
        always_run: true
        pass_filenames: false
`,
  },
];
