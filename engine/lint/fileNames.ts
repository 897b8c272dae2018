/**
 * The file names that the linter reads; a file's content then decides whether it matters. This module has no
 * imports, because the extension loads it at activation.
 */

/** The language of a config file by its ending. */
export const LANGUAGES: ReadonlyMap<string, "hcl" | "json" | "yaml"> = new Map([
  ["hcl", "hcl"],
  ["nomad", "hcl"],
  ["json", "json"],
  ["yaml", "yaml"],
  ["yml", "yaml"],
  ["sls", "yaml"],
]);
/** General-purpose or computed config languages, of which only literals are read. */
export const COMPUTING_ENDINGS = ["tf", "tfvars", "pp", "nix", "jsonnet", "libsonnet"];
/** Program code, which is only searched for join lists. */
export const PROGRAM_ENDINGS = ["py", "ts", "js", "mjs", "go", "java", "kt", "cs", "rb", "cue"];
export const SCRIPT_ENDINGS = ["service", "conf", "sh", "bash", "cmd", "bat", "ps1", "env", "mk", "upstart"];
/** Name prefixes of scripts that have no fixed extension. */
export const SCRIPT_BEGINNINGS = [
  "Procfile",
  "Dockerfile",
  "Makefile",
  "Justfile",
  "justfile",
  "Jenkinsfile",
  "upstart",
];
/** Files that only give values to names. */
export const VALUE_ENDINGS = ["toml", "properties", "envrc", "vars"];
/** Extensions that don't identify a format, so the content decides. */
export const VAGUE_ENDINGS = ["cfg", "txt", "ini", "init"];
export const TEMPLATE_ENDINGS = [
  ...["tpl", "tmpl", "tftpl", "gotmpl", "ctmpl", "j2", "jinja", "jinja2", "erb", "template"],
];
/** Suffixes that follow the real extension, as in `consul.hcl.example`. */
export const SAMPLE_ENDINGS = ["example", "sample", "dist"];

/** Every file that is read has one of these endings or beginnings. */
export const LINTED_ENDINGS = [
  ...LANGUAGES.keys(),
  ...SCRIPT_ENDINGS,
  ...TEMPLATE_ENDINGS,
  ...SAMPLE_ENDINGS,
  ...COMPUTING_ENDINGS,
  ...VALUE_ENDINGS,
  ...VAGUE_ENDINGS,
  ...PROGRAM_ENDINGS,
  ...["hosts", "snapshot"],
];
export const LINTED_BEGINNINGS = [
  ...["hosts", "inventory", "Vagrantfile", "README", ".env"],
  ...SCRIPT_BEGINNINGS,
];

export const KUSTOMIZATION = /(?:^|\/)kustomization\.ya?ml$/;

/** Folders with generated or downloaded files. */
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

/** `dc1/` and `../shared/a.json` give `shared/a.json`. */
export function resolvePath(folder: string, path: string): string {
  const parts: string[] = folder.split("/").filter((part) => part !== "");
  for (const part of path.split("/")) {
    if (part === "..") parts.pop();
    else if (part !== "." && part !== "") parts.push(part);
  }
  return parts.join("/");
}

/** The path as seen from the folder above the root: `prod/a.hcl` for `a.hcl`, and `qa/a.hcl` for `../qa/a.hcl`. */
export function fromParent(path: string, rootName: string): string {
  return path.startsWith("../") ? path.slice("../".length) : `${rootName}/${path}`;
}
