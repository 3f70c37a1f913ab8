/** Plots the latency of each request around a fault. */
import { type Panel, plot } from '../plot.ts';
import type { Trace } from './row.ts';
import type { Request } from './steady-client.ts';

function panelOf(program: string, { requests, faultAt }: Trace): Panel {
  const origin = requests[0]!.began;
  const pointOf = ({ began, ended }: Request) => [(began - origin) / 1000, ended - began] as const;
  return {
    title: `${program}: milliseconds for each request`,
    isScatter: true,
    decades: [-1, 4],
    mark: (faultAt - origin) / 1000,
    lines: [
      { name: 'served', points: requests.filter(({ hasFailed }) => !hasFailed).map(pointOf) },
      { name: 'failed', points: requests.filter(({ hasFailed }) => hasFailed).map(pointOf) },
    ],
  };
}

export function plotLatency(row: string, traces: ReadonlyMap<string, Trace>): string {
  const panels = Array.from(traces, ([program, trace]) => panelOf(program, trace));
  return plot(panels, `The second at which the request began. The dashed line is the fault (${row}).`);
}
