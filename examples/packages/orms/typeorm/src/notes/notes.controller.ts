import { Controller, Get, Post } from "@nestjs/common";
// biome-ignore lint/style/useImportType: the metadata of the constructor names the class
import { DataSource } from "typeorm";
import { Note } from "./note.entity";

@Controller("notes")
export class NotesController {
  constructor(private readonly source: DataSource) {}

  @Post()
  add(text = "more") {
    return this.source.getRepository(Note).save({ text });
  }

  @Get()
  list() {
    return this.source.getRepository(Note).find();
  }
}
