/** A simple HTTP client for the requests that members make before they have streams. */
export interface HttpClient {
  /** Sends one GET. Rejects if the response is incomplete after `timeoutMs`, or is unreasonably large. */
  get(url: string, timeoutMs: number): Promise<HttpClientResponse>;
}

export interface HttpClientResponse {
  readonly status: number;
  readonly body: string;
  /** Name in lower case. */
  header(name: string): string | undefined;
}
