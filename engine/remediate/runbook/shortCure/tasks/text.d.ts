/** A shell file as text. Vite goes by `?raw`, and esbuild by `with { type: "text" }`, so neither needs a setting. */
declare module "*.sh?raw" {
  const text: string;
  export default text;
}
