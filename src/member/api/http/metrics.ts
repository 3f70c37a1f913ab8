/** `/metrics`: a scrape, which is counted, too, as Go's handler does it. */
import type { HttpResponse } from '../../../base/platform/index.ts';
import { EXPOSITION_CONTENT_TYPE, Exposition } from '../metrics/exposition.ts';
import { type Endpoint, TEXT_HEADERS } from './endpoint.ts';
import type { Gzip } from './scrape-encoding.ts';
import { SharedScrapes } from './shared-scrapes.ts';

/** Writes the metrics of the moment. */
export type MetricsWriter = (out: Exposition) => void;

/** `runtime` brings the text of those that only the process knows. */
export function metricsEndpoint(write: MetricsWriter, runtime: () => Promise<string>, gzip: Gzip): Endpoint {
  const answered = new Map([
    ['200', 0],
    ['500', 0],
    ['503', 0],
  ]);
  const scrape = async (): Promise<HttpResponse> => {
    const more = await runtime();
    const out = new Exposition();
    write(out);
    out.gauge('promhttp_metric_handler_requests_in_flight', 'Number of scrapes in progress.', scrapes.count);
    out.series(
      'promhttp_metric_handler_requests_total',
      'counter',
      'Scrapes by their HTTP status.',
      [...answered].map(([code, count]) => [{ code }, count]),
    );
    return { status: 200, headers: { 'Content-Type': EXPOSITION_CONTENT_TYPE }, body: out.text(more) };
  };
  const scrapes: SharedScrapes = new SharedScrapes(
    () =>
      scrape().catch((error: Error) => ({
        status: 500,
        headers: { 'Content-Type': TEXT_HEADERS['Content-Type'] },
        body: `cannot gather metrics: ${error.message}\n`,
      })),
    gzip,
  );
  return [
    '/metrics',
    (request, respond) =>
      scrapes.add(request, (response) => {
        answered.set(String(response.status), answered.get(String(response.status))! + 1);
        respond(response);
      }),
  ];
}
