import { pageConfig } from '../kit/page-config.mjs';

export default pageConfig('lab');
