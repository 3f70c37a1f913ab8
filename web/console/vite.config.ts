import { pageConfig } from '../kit/page-config.ts';

// The page uses a few functions of stdx, and must not carry the tables that its other modules fill.
export default pageConfig('console', {
  treeshake: { moduleSideEffects: (id) => !/[\\/]base[\\/]stdx[\\/]/.test(id) },
});
