export enum Colour {
  Yellow = "yellow",
}
