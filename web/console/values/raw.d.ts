/** Vite imports a file as its text with this suffix. */
declare module '*?raw' {
  const text: string;
  export default text;
}
