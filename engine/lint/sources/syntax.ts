/** Syntax errors in what an agent reads only later: templates, and configs inside other files. */
import type { FileFacts } from "../model/facts.ts";
import { isPlaceholderAddress } from "../model/placeholder.ts";
import type { Source } from "../model/source.ts";
import { jinjaProblem } from "../parse/jinjaSyntax.ts";
import { languageOf } from "../parse/language.ts";
import { renderingProblem, type Reading } from "../parse/renderings.ts";
import type { ObjectNode, SyntaxProblem } from "../parse/tree.ts";
import type { FileContext } from "./fileContext.ts";
import { productsOf, productsOfPart } from "./fragment.ts";
import { carriedScriptOf } from "./shell.ts";

const JINJA = /\.(?:j2|jinja2?)$/i;

/** The first error of a template of HCL or JSON. Further ones may follow from it. */
export function problemsOfTemplate(source: Source, root: ObjectNode, context: FileContext): SyntaxProblem[] {
  const { path, text } = source;
  if (context.readBy === "linter") return [];
  const isJinja = JINJA.test(path);
  const ofJinja = isJinja ? jinjaProblem(text) : undefined;
  if (ofJinja !== undefined) return [ofJinja];

  // If the name shows no language, the text may be a script or a list of variables.
  const language = languageOf(path, text);
  if (language === undefined && (/^\w+=/m.test(text) || carriedScriptOf(source).commands.length > 0)) return [];

  const isConverted = context.readBy === "yaml" && (language === "json" || text[root.span.start] === "{");
  const problem = renderingProblem(text, {
    parser: isConverted ? "yaml" : parserOf(root, language === "json"),
    isJinja,
    isPlaceholder: (word) => isPlaceholderAddress(word) || context.words.some((each) => word.includes(each)),
  });
  return problem === undefined ? [] : [problem];
}

/** The first error of a config inside another file. `isJson`: the agent reads it as JSON. */
export function problemOfConfig(text: string, root: ObjectNode, isJson: boolean): SyntaxProblem | undefined {
  const parser = parserOf(root, isJson);
  return renderingProblem(text, { parser, isJinja: text.includes("{%"), isPlaceholder: isPlaceholderAddress });
}

/** Nomad reads JSON with the parser of HCL, which takes more. */
function parserOf(root: ObjectNode, isJson: boolean): Reading["parser"] {
  const products = productsOf(root, isJson);
  const mayBeNomad = (products.length > 0 ? products : productsOfPart(root)).includes("nomad");
  return isJson && !mayBeNomad ? "go" : "hcl";
}

/** Adds Jinja's errors in a script or YAML that sets up an agent, or else the errors of the configs inside the file. */
export function withInnerProblems(facts: FileFacts): FileFacts {
  const { source, fragments, launches } = facts;
  if (facts.problems.length > 0 || fragments.length + launches.length === 0) return facts;

  const ofJinja = JINJA.test(source.path) ? jinjaProblem(source.text) : undefined;
  if (ofJinja !== undefined) return { ...facts, problems: [ofJinja] };

  // A few settings may be another program's, unless they are written to an agent's folder.
  const certain = fragments.filter(
    ({ alone, writtenTo = "", products }) => alone !== "part" || products.some((name) => writtenTo.includes(`/${name}.d/`)),
  );
  const assignments = [...certain.flatMap((each) => each.assignments), ...launches.flatMap(({ embedded }) => embedded)];
  const problems = [...new Set(assignments.flatMap(({ document }) => document.problem ?? []))]
    .filter(({ at }) => at.path === source.path)
    .map(({ message, at }) => ({ message, span: at.span }));
  return problems.length === 0 ? facts : { ...facts, problems, mayBeForeign: false };
}
