/** Names of the files that the linter reads; their texts decide the rest. No imports: an editor loads this at its start. */

/** The language of a config file by its ending. */
export const LANGUAGES: ReadonlyMap<string, "hcl" | "json" | "yaml"> = new Map([
  ["hcl", "hcl"],
  ["nomad", "hcl"],
  ["json", "json"],
  ["yaml", "yaml"],
  ["yml", "yaml"],
  ["sls", "yaml"],
]);
/** Languages that compute, of which only literals are read. */
export const COMPUTING_ENDINGS = ["tf", "pp", "nix", "jsonnet", "libsonnet"];
export const SCRIPT_ENDINGS = ["service", "conf", "sh", "bash", "cmd", "bat", "ps1", "env", "mk", "upstart"];
/** Scripts whose names have no ending, or any. */
export const SCRIPT_BEGINNINGS = [
  "Procfile",
  "Dockerfile",
  "Makefile",
  "Justfile",
  "justfile",
  "Jenkinsfile",
  "upstart",
];
/** Endings that say nothing, so that the text has to. */
export const VAGUE_ENDINGS = ["cfg", "txt", "ini", "init"];
export const TEMPLATE_ENDINGS = [
  ...["tpl", "tmpl", "tftpl", "gotmpl", "ctmpl", "j2", "jinja", "jinja2", "erb", "template"],
];
/** They follow the real ending: `consul.hcl.example`. */
export const SAMPLE_ENDINGS = ["example", "sample", "dist"];

/** Every file that is read has one of these endings or beginnings. */
export const LINTED_ENDINGS = [
  ...LANGUAGES.keys(),
  ...SCRIPT_ENDINGS,
  ...TEMPLATE_ENDINGS,
  ...SAMPLE_ENDINGS,
  ...COMPUTING_ENDINGS,
  ...VAGUE_ENDINGS,
  ...["rb", "hosts", "snapshot"],
];
export const LINTED_BEGINNINGS = [
  ...["hosts", "inventory", "Vagrantfile", "README", ".env"],
  ...SCRIPT_BEGINNINGS,
];

/** Folders whose files other tools put there. */
export const FOLDERS_IGNORED = [
  ...["node_modules", ".git", ".hg", ".svn", ".terraform", ".vagrant", ".vscode-test"],
];

/** Matches names with one of the endings, in any case. */
export function endsIn(endings: readonly string[]): RegExp {
  return new RegExp(`\\.(?:${endings.join("|")})$`, "i");
}

/** The folder of a file or folder; `""` at the top of the workspace. */
export function folderOf(path: string): string {
  return path.slice(0, Math.max(0, path.lastIndexOf("/")));
}
