/** What the first screen does not need. It is one file, which is loaded after the Overview has appeared. */
export { AccessScreen as access } from '../access/AccessScreen.js';
export { ChangesScreen as changes } from '../changes/ChangesScreen.js';
export { KeysScreen as keys } from '../keys/KeysScreen.js';
export { MembersScreen as members } from '../members/MembersScreen.js';
export { UsageScreen as usage } from '../usage/UsageScreen.js';
export { DraftsBanner } from '../values/DraftsBanner.js';
