/** The JSON gateway's errors, with the fields of etcd 3.6 and those of 3.5. */
import { STATUS_CODES } from 'node:http';

export const errorBody = (code: number, message: string) => ({ code, message, error: message });

export const errorLine = (code: number, message: string, status: number): string =>
  `{"error":{"code":${code},"message":"${message}","grpc_code":${code},"http_code":${status},"http_status":"${STATUS_CODES[status]}"}}\n`;
