/**
 * Finds config files that provisioning writes to a machine: heredocs in shell scripts, Terraform or
 * CloudFormation, and file contents in cloud-init, Ansible or Butane.
 */
import { AGENT_KINDS } from "../../base/products.ts";
import type { ConfigDocument } from "../model/assignments.ts";
import type { Fragment } from "../model/facts.ts";
import { hasPlaceholder } from "../model/placeholder.ts";
import type { SourceText, Location } from "../model/source.ts";
import { entryOf, findBelow, nodeAt, stringOf } from "../parse/tree.ts";
import { embeddedDocument, embeddedSource } from "./embedded.ts";
import { readFragment } from "./fragment.ts";
import { withoutCommentLines, type ScriptCommand } from "./shell.ts";

/** The agent configs that heredocs and `echo` write. */
export function readWrittenFiles(source: SourceText, commands: readonly ScriptCommand[]): Fragment[] {
  const inPieces = writtenInPieces(commands);
  const found = commands.flatMap(({ words, target, content, isVerbatim }) => {
    if (target === undefined || content === undefined) return [];
    if (target.startsWith("/tmp/") && /echo|printf/.test(words.at(-1)?.text ?? "")) return [];
    const { start, end } = words[0]?.at.span ?? content.firstLine().span;
    const home = { path: source.path, span: { start, end: words.at(-1)?.at.span.end ?? end } };
    if (/\.(?:hcl|json)$/.test(target))
      return written(content, target, home, isVerbatim && !inPieces.has(target));
    const isConfig =
      hasPlaceholder(target) &&
      !/^#!|<</.test(content.text) &&
      /_join(?:_wan)?"?\s*[:=]\s*\[/.test(content.text);
    // The other files in its folder are unknown.
    return isConfig ? written(content, target, home, false).map((one) => ({ ...one, isTemplate: true })) : [];
  });
  return found.length === 0 ? found : [...found, ...rendered(source)];
}

/** The files that one command begins and another continues. */
function writtenInPieces(commands: readonly ScriptCommand[]): ReadonlySet<string | undefined> {
  const begun = new Set<string | undefined>();
  const continued = new Set<string | undefined>();
  for (const { target, appends } of commands) (appends && begun.has(target) ? continued : begun).add(target);
  return continued;
}

/** A fragment with unknown settings, for config that consul-template or Vault Agent renders later. */
function rendered(source: SourceText): Fragment[] {
  const targets = withoutCommentLines(source.text).matchAll(
    /\bdestination[ \t]*=[ \t]*"([^"\n]+\.(?:hcl|json))"/g,
  );
  return [...targets].map(({ 0: whole, 1: target = "", index }) => ({
    path: source.path,
    id: `${source.path}#${target}@${index}`,
    products: AGENT_KINDS,
    system: "consul",
    assignments: [],
    home: source.where(index, index + whole.length),
    alone: "part",
    nameScope: "",
    writtenTo: target,
    isTemplate: true,
  }));
}

/**
 * A file's path beside its text: `{ path: /etc/consul.d/consul.hcl, content: … }` of cloud-init, `dest` of
 * Ansible's copy, `contents.inline` of Butane.
 */
export function readFileContents(source: SourceText, document: ConfigDocument): readonly Fragment[] {
  return findBelow(document.root, (node) => {
    const target = stringOf(entryOf(node, "path")?.value ?? entryOf(node, "dest")?.value) ?? "";
    const content = entryOf(node, "content")?.value ?? nodeAt(node, "contents", "inline");
    return content?.kind === "string" && /\.(?:hcl|json)$/.test(target)
      ? written(
          embeddedSource(source, content),
          target,
          document.locate(content.span),
          entryOf(node, "append") === undefined,
        )
      : undefined;
  });
}

function written(source: SourceText, target: string, home: Location, isWhole: boolean): Fragment[] {
  const { document, isJson, isTemplate } = embeddedDocument(source, isWhole ? target : undefined);
  const fragment = readFragment(source, document, isJson, isTemplate);
  if (fragment === undefined) return [];
  const id = `${source.path}#${target}@${home.span.start}`;
  return [{ ...fragment, id, home, writtenTo: target }];
}
