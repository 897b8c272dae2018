/** Syntax errors in what an agent reads only later: templates, and configs inside other files. */
import { t } from "../../base/message.ts";
import type { FileFacts, Fragment } from "../model/facts.ts";
import { isPlaceholderAddress } from "../model/placeholder.ts";
import type { SourceText } from "../model/source.ts";
import { jinjaProblem } from "../parse/jinjaSyntax.ts";
import { languageOf } from "../parse/language.ts";
import { renderingProblem, type TemplateSyntax } from "../parse/renderings.ts";
import { withoutTemplateEnding } from "../parse/template.ts";
import type { ObjectNode, SyntaxProblem } from "../parse/tree.ts";
import type { FileContext } from "./fileContext.ts";
import { productsOf, productsOfPart } from "./fragment.ts";
import { carriedScriptOf } from "./shell.ts";

/** Whether it is a template of Jinja, with the usual delimiters. */
function isJinja({ path, text }: SourceText): boolean {
  return /\.(?:j2|jinja2?)$/i.test(path) && !/^#jinja2:.*_string|\[\[ [a-z]|\[% /.test(text);
}

/** The first error of a template of HCL or JSON. Further ones may follow from it. */
export function problemsOfTemplate(
  source: SourceText,
  root: ObjectNode,
  context: FileContext,
): SyntaxProblem[] {
  const { path, text } = source;
  if (context.syntax === "unchecked") return [];
  const ofJinja = isJinja(source) ? jinjaProblem(text) : undefined;
  if (ofJinja !== undefined) return [ofJinja];

  // If the name shows no language, the text may be a script or a list of variables.
  const language = languageOf(path, text);
  if (language === undefined && (/^\w+=/m.test(text) || carriedScriptOf(source).commands.length > 0))
    return [];

  const problemsFor = (parser: TemplateSyntax["parser"]): SyntaxProblem[] => {
    const isPlaceholder = (word: string): boolean =>
      isPlaceholderAddress(word) || context.words.some((each) => word.includes(each));
    const problem = renderingProblem(text, { parser, isJinja: isJinja(source), isPlaceholder });
    return problem === undefined ? [] : [problem];
  };

  const isJson = language === "json" || (language === undefined && text[root.span.start] === "{");
  if (isJson && context.syntax === "yaml") return problemsFor("yaml");
  const problems = problemsFor(parserOf(root, withoutTemplateEnding(path)));
  if (problems.length === 0 || !isJson || !isJinja(source) || context.syntax === "agent") return problems;

  // The task isn't in sight, and the most used role for Consul loads its templates as YAML.
  const certain = problemsFor("yaml");
  if (certain.length > 0) return certain;
  return problems.map(({ message, span }) => ({
    message: t`${message} Ignore this if a task converts the text, as with \`from_yaml\`.`,
    span,
    isDoubtful: true,
  }));
}

/** The first error of a config inside another file, which the agent gets under that name. */
export function problemOfConfig(text: string, root: ObjectNode, name: string): SyntaxProblem | undefined {
  const parser = parserOf(root, name);
  return renderingProblem(text, {
    parser,
    isJinja: text.includes("{%"),
    isPlaceholder: isPlaceholderAddress,
  });
}

/** Nomad reads JSON with the parser of HCL, which takes more. If the settings fit several products, the name decides. */
function parserOf(root: ObjectNode, name: string): TemplateSyntax["parser"] {
  if (!name.endsWith(".json")) return "hcl";
  const whole = productsOf(root, true);
  const products = whole.length > 0 ? whole : productsOfPart(root);
  const isNamedForOther = products.length > 1 && /consul|serf/i.test(name) && !/nomad/i.test(name);
  return products.includes("nomad") && !isNamedForOther ? "hcl" : "go";
}

/** Adds Jinja's error in a script or YAML that sets up an agent, or else the errors of the configs inside the file. */
export function withInnerProblems(facts: FileFacts, context: FileContext): FileFacts {
  const { source, fragments, launches } = facts;
  const isAboutAgent = fragments.length + launches.length > 0;
  if (!isAboutAgent || facts.problems.length > 0 || context.syntax === "unchecked") return facts;

  const ofJinja = isJinja(source) ? jinjaProblem(source.text) : undefined;
  if (ofJinja !== undefined) return { ...facts, problems: [ofJinja], mayBeForeign: false };

  const assignments = [
    ...fragments.filter(isCertain).flatMap((each) => each.assignments),
    ...launches.flatMap(({ embedded }) => embedded),
  ];
  const problems = [...new Set(assignments.flatMap(({ document }) => document.problem ?? []))]
    .filter(({ at }) => at.path === source.path)
    .map(({ message, at }) => ({ message, span: at.span }));
  return problems.length === 0 ? facts : { ...facts, problems, mayBeForeign: false };
}

/** A few settings may be another program's, unless they are written to an agent's folder. */
function isCertain({ alone, writtenTo = "", products }: Fragment): boolean {
  return alone !== "part" || products.some((product) => writtenTo.includes(`/${product}.d/`));
}
