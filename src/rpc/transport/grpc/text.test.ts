import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Prng } from '../../../base/stdx/index.ts';
import { decodeBinary, encodeBinary } from './metadata.ts';
import { percentDecode, percentEncode } from './percent.ts';
import { isGrpcContentType } from './request-head.ts';
import { formatTimeout, parseTimeout } from './timeout.ts';

test('grpc-message: everything comes back, and only printable ASCII is sent', () => {
  for (const text of ['', 'plain', '100%', 'nö such', 'line\nbreak', '日本語', '😀 %41']) {
    const coded = percentEncode(text);
    assert.match(coded, /^[ -~]*$/);
    assert.equal(percentDecode(coded), text);
  }
  assert.equal(percentEncode('ö%'), '%C3%B6%25');
  assert.equal(percentDecode('50% off %4'), '50% off %4');
  assert.equal(percentDecode('%zz%41'), '%zzA');
});

test('grpc-timeout: units and invalid values', () => {
  assert.equal(parseTimeout('5S'), 5000);
  assert.equal(parseTimeout('2H'), 7_200_000);
  assert.equal(parseTimeout('3M'), 180_000);
  assert.equal(parseTimeout('70m'), 70);
  assert.equal(parseTimeout('1500u'), 1.5);
  assert.equal(parseTimeout('1000000n'), 1);
  assert.equal(parseTimeout('99999999H'), Number.POSITIVE_INFINITY);
  for (const bad of ['', '5', 'S', '5s', '123456789m', 'x5S', '-1S', '1.5S']) {
    assert.equal(typeof parseTimeout(bad), 'string', bad);
  }
});

test('grpc-timeout: the encoded value is never shorter, and within a thousandth', () => {
  const prng = new Prng(3);
  const drawn = Array.from({ length: 1000 }, () => prng.float() * 10 ** prng.between(-2, 9));
  for (const ms of [99_999.9995, 99_999_999.5, ...drawn]) {
    const text = formatTimeout(ms);
    assert.ok(text.length <= 9, text);
    const back = parseTimeout(text);
    assert.ok(
      typeof back === 'number' && back >= ms * 0.999999 && back <= ms * 1.001 + 0.001,
      `${ms} ${text}`,
    );
  }
});

test('binary metadata: base64 with and without padding', () => {
  const prng = new Prng(5);
  for (let i = 0; i < 500; i++) {
    const bytes = String.fromCharCode(...prng.bytes(prng.below(20)));
    const coded = encodeBinary(bytes);
    assert.equal(decodeBinary(coded), bytes);
    assert.equal(decodeBinary(coded + '='.repeat((4 - (coded.length % 4)) % 4)), bytes);
  }
  assert.equal(decodeBinary('a'), undefined);
  assert.equal(decodeBinary('a*bc'), undefined);
});

test('content types', () => {
  for (const good of [
    'application/grpc',
    'application/grpc+proto',
    'application/grpc;x=y',
    'Application/GRPC',
  ]) {
    assert.equal(isGrpcContentType(good), true, good);
  }
  for (const bad of ['', 'application/json', 'application/grpcx', 'text/html', 'application/grp']) {
    assert.equal(isGrpcContentType(bad), false, bad);
  }
});
