// Calls of figures: agents report, operators read.
import type { FigureReportService, FigureService, ManagerMetricsService } from '../../protocol/figures.ts';
import type { MethodTable } from '../../rpc/method.ts';
import { figureRequest, metricsText, nodeFigures } from '../calls/figures.ts';
import { streamMethods, unaryMethods } from './build.ts';

export const figureReportMethods: MethodTable<FigureReportService> = {
  report: streamMethods('FigureReports', ['worker', 'manager']).bidi('Report', nodeFigures, figureRequest),
};

export const figureMethods: MethodTable<FigureService> = {
  read: streamMethods('Figures', ['manager', 'local']).serverStreamWithoutRequest('Read', nodeFigures),
};

/** Answered from memory. The daemon must answer Prometheus in time, also without its manager. */
const METRICS_TIMEOUT_MS = 3_000;

export const managerMetricsMethods: MethodTable<ManagerMetricsService> = {
  read: unaryMethods('ManagerMetrics', ['local'], METRICS_TIMEOUT_MS).readWithoutRequest('Read', metricsText),
};
