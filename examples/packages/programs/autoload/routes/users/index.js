export default async (app) => void app.get("/", async () => app.names);
