/** Our own rule for Oxlint. */
export default {
  meta: { name: "lanekeeper" },
  rules: {
    // A `#field` is hidden even from console.log, which only a secret needs.
    "no-hash-fields": {
      create: (context) => ({
        PrivateIdentifier: (node) => context.report({ node, message: "Write `private`." }),
      }),
    },
  },
};
