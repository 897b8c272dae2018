/** The reply to the latest of several requests. A sheet asks again whenever a choice or the pool changes. */
export class LatestReply<T> {
  value = $state.raw<T | undefined>();
  error = $state("");
  private latest: Promise<T> | undefined;

  /** Asks now, and again whenever the request or the value of `situation` changes. */
  follow(ask: () => Promise<T>, situation: () => unknown): void {
    $effect(() => {
      situation();
      void this.take(ask());
    });
  }

  private async take(request: Promise<T>): Promise<void> {
    this.latest = request;
    const reply = await request.catch((cause: unknown) => cause as Error);
    if (request !== this.latest) return;

    this.value = reply instanceof Error ? undefined : reply;
    this.error = reply instanceof Error ? reply.message : "";
  }
}
