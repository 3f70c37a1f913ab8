/** As much of XML as S3's responses need. */
const ENTITIES: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"', apos: "'" };
const CODE_POINT_MAX = 0x10ffff;

/** The text of the first element with this name. */
export function textOf(xml: string, name: string): string | undefined {
  return new RegExp(`<${name}>([^<]*)</${name}>`)
    .exec(xml)?.[1]
    ?.replace(/&(#?)(\w+);/g, (whole, isNumber: string, entity: string) => {
      if (!isNumber) return ENTITIES[entity] ?? whole;
      const codePoint = Number(`0${entity}`);
      return codePoint <= CODE_POINT_MAX ? String.fromCodePoint(codePoint) : whole;
    });
}
