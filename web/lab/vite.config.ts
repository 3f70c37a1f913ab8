import { pageConfig } from '../kit/page-config.ts';

export default pageConfig('lab');
