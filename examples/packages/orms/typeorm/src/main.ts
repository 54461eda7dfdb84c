import "source-map-support/register";
import { Module } from "@nestjs/common";
import { ConfigModule, ConfigService } from "@nestjs/config";
import { NestFactory } from "@nestjs/core";
import { TypeOrmModule } from "@nestjs/typeorm";
import { Note } from "@notes/note.entity";
import { NotesController } from "@notes/notes.controller";

@Module({
  imports: [
    ConfigModule.forRoot({ isGlobal: true }),
    TypeOrmModule.forRootAsync({
      inject: [ConfigService],
      useFactory: (config: ConfigService) => ({
        type: "postgres",
        url: config.get("DATABASE_URL"),
        entities: [`${__dirname}/**/*.entity{.ts,.js}`],
        synchronize: true,
      }),
    }),
    TypeOrmModule.forFeature([Note]),
  ],
  controllers: [NotesController],
})
class App {}

NestFactory.create(App).then(async (app) => {
  await app.get(NotesController).add("first");
  await app.listen(8080);
});
