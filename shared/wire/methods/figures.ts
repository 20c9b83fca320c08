// Calls of figures: agents report, operators read.
import type { FigureReportService, FigureService } from '../../protocol/figures.ts';
import type { MethodTable } from '../../rpc/method.ts';
import { figureRequest, nodeFigures } from '../figures.ts';
import { streamMethods } from './build.ts';

export const figureReportMethods: MethodTable<FigureReportService> = {
  report: streamMethods('FigureReports', ['worker', 'manager']).bidi('Report', nodeFigures, figureRequest),
};

export const figureMethods: MethodTable<FigureService> = {
  read: streamMethods('Figures', ['manager', 'local']).serverStreamWithoutRequest('Read', nodeFigures),
};
