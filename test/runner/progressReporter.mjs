/** A reporter for Vitest. It writes the lines from which `parts.mjs` reads how far a project is. */
export default class ProgressReporter {
  total = 0;
  ended = 0;
  failed = 0;

  onTestRunStart(files) {
    this.total = files.length;
  }

  /** Vitest prints the errors only when the project ends, which can be half an hour later. */
  onTestCaseResult(test) {
    const { state, errors } = test.result();
    if (state !== "failed") return;
    for (const { stack, message, diff = "" } of errors)
      console.log(`${test.fullName}\n${stack ?? message}\n${diff}`);
  }

  onTestModuleEnd(file) {
    this.ended += 1;
    if (!file.ok()) this.failed += 1;
    const failures = this.failed === 0 ? "" : `, ${this.failed} FAILED`;
    console.log(`progress: ${this.ended} of ${this.total} files${failures}`);
  }
}
