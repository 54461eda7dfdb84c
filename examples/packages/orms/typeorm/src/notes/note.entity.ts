import { Column, Entity, PrimaryGeneratedColumn } from "typeorm";
import { Colour } from "./colour";

/** TypeORM takes the types of the columns from the decorators' metadata. */
@Entity()
export class Note {
  @PrimaryGeneratedColumn() id: number;
  @Column() text: string;
  @Column({ default: Colour.Yellow }) colour: Colour;
}
