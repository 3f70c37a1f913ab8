/** What the first screen does not need. It is one file, which is loaded after the Overview has appeared. */
export { AccessScreen as access } from '../access/AccessScreen.tsx';
export { ChangesScreen as changes } from '../changes/ChangesScreen.tsx';
export { KeysScreen as keys } from '../keys/KeysScreen.tsx';
export { MembersScreen as members } from '../members/MembersScreen.tsx';
export { UsageScreen as usage } from '../usage/UsageScreen.tsx';
export { DraftsBanner } from '../values/DraftsBanner.tsx';
