/** Our own rules for Oxlint. */
export default {
  meta: { name: "lanekeeper" },
  rules: {
    // A `#field` is hidden even from console.log, which only a secret needs.
    "no-hash-fields": {
      create: (context) => ({
        PrivateIdentifier: (node) => context.report({ node, message: "Write `private`." }),
      }),
    },
    // The import rules can't follow a value that one statement imports and another exports.
    "export-from": {
      create: (context) => ({
        ExportNamedDeclaration(node) {
          if (node.source || node.exportKind === "type") return;
          if (node.specifiers.some(({ exportKind }) => exportKind !== "type"))
            context.report({ node, message: "Write `export … from`, or export the declaration." });
        },
      }),
    },
    // `const [a, b] = [x, y]` makes the reader pair names and values by counting.
    "no-tuple-declaration": {
      create: (context) => ({
        VariableDeclarator(node) {
          if (node.id.type !== "ArrayPattern" || node.init?.type !== "ArrayExpression") return;
          if (node.init.elements.some((element) => element?.type === "SpreadElement")) return;
          context.report({ node, message: "Declare each on its own line." });
        },
      }),
    },
  },
};
