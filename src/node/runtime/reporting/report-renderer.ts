/** Renders monthly reports in a worker thread (./report-worker.ts), one at a time, so that the other processors stay free for audits. */

import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import type { ReportNames } from '#reporting/reports/rendering/names.js';
import type { NamesRequest, RenderedReport, RenderRequest } from './report-worker.js';

/** Enough for the largest report there can be. */
const HEAP_MIB = 1024;

type Naming = (wanted: NamesRequest) => Promise<ReportNames>;

export class ReportRenderer {
  #last: Promise<unknown> = Promise.resolve();
  readonly #closing = new AbortController();

  /** @throws the worker's error, or an AbortError once the renderer is closed */
  render(what: RenderRequest, namesOf: Naming): Promise<RenderedReport> {
    const rendered = this.#last.then(() => this.#render(what, namesOf));
    this.#last = rendered.catch(() => undefined);
    return rendered;
  }

  close(): void {
    this.#closing.abort();
  }

  async #render(what: RenderRequest, namesOf: Naming): Promise<RenderedReport> {
    const { signal } = this.#closing;
    signal.throwIfAborted();
    const worker = new Worker(new URL('./report-worker.js', import.meta.url), {
      workerData: what,
      name: 'taa-report',
      resourceLimits: { maxOldGenerationSizeMb: HEAP_MIB },
    });
    // Without this listener, an error that occurs while no message is awaited would crash the node.
    worker.on('error', () => undefined);
    try {
      const [wanted] = (await once(worker, 'message', { signal })) as [NamesRequest];
      worker.postMessage(await namesOf(wanted));
      const [rendered] = (await once(worker, 'message', { signal })) as [RenderedReport];
      return rendered;
    } finally {
      await worker.terminate();
    }
  }
}
