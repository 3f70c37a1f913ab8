/** A request that is made when it is awaited. */
export abstract class Thenable<T> implements PromiseLike<T> {
  // biome-ignore lint/suspicious/noThenProperty: to be awaited is what builders are for
  then<R = T, V = never>(
    onFulfilled?: ((value: T) => R | PromiseLike<R>) | null,
    // biome-ignore lint/suspicious/noExplicitAny: as promises have it
    onRejected?: ((error: any) => V | PromiseLike<V>) | null,
  ): Promise<R | V> {
    return this.createPromise().then(onFulfilled, onRejected);
  }

  // biome-ignore lint/suspicious/noExplicitAny: as promises have it
  catch<R>(onRejected: (error: any) => R | PromiseLike<R>): Promise<T | R> {
    return this.createPromise().catch(onRejected);
  }

  protected abstract createPromise(): Promise<T>;
}
