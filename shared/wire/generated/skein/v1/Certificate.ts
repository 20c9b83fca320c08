// Original file: proto/objects.proto

import type { Meta as _skein_v1_Meta, Meta__Output as _skein_v1_Meta__Output } from '../../skein/v1/Meta.ts';
import type { BroughtCertificate as _skein_v1_BroughtCertificate, BroughtCertificate__Output as _skein_v1_BroughtCertificate__Output } from '../../skein/v1/BroughtCertificate.ts';
import type { IssuedCertificate as _skein_v1_IssuedCertificate, IssuedCertificate__Output as _skein_v1_IssuedCertificate__Output } from '../../skein/v1/IssuedCertificate.ts';
import type { OpenOrder as _skein_v1_OpenOrder, OpenOrder__Output as _skein_v1_OpenOrder__Output } from '../../skein/v1/OpenOrder.ts';
import type { AcmeFailure as _skein_v1_AcmeFailure, AcmeFailure__Output as _skein_v1_AcmeFailure__Output } from '../../skein/v1/AcmeFailure.ts';
import type { Long } from '@grpc/proto-loader';

export interface Certificate {
  'id'?: (string);
  'meta'?: (_skein_v1_Meta | null);
  'brought'?: (_skein_v1_BroughtCertificate | null);
  'issued'?: (_skein_v1_IssuedCertificate | null);
  'order'?: (_skein_v1_OpenOrder | null);
  'failure'?: (_skein_v1_AcmeFailure | null);
  'isRenewalAsked'?: (boolean);
  'unusedSinceUs'?: (number | string | Long);
  '_brought'?: "brought";
  '_issued'?: "issued";
  '_order'?: "order";
  '_failure'?: "failure";
  '_unusedSinceUs'?: "unusedSinceUs";
}

export interface Certificate__Output {
  'id': (string);
  'meta': (_skein_v1_Meta__Output | null);
  'brought'?: (_skein_v1_BroughtCertificate__Output | null);
  'issued'?: (_skein_v1_IssuedCertificate__Output | null);
  'order'?: (_skein_v1_OpenOrder__Output | null);
  'failure'?: (_skein_v1_AcmeFailure__Output | null);
  'isRenewalAsked': (boolean);
  'unusedSinceUs'?: (number);
  '_brought'?: "brought";
  '_issued'?: "issued";
  '_order'?: "order";
  '_failure'?: "failure";
  '_unusedSinceUs'?: "unusedSinceUs";
}
