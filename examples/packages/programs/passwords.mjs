import argon2 from "argon2";
import bcrypt from "bcrypt";

const hash = await bcrypt.hash("secret", 4);
console.log(await bcrypt.compare("secret", hash), bcrypt.compareSync("wrong", hash), bcrypt.getRounds(hash));
console.log(bcrypt.hashSync("secret", "$2b$04$abcdefghijklmnopqrstuu"));
await bcrypt.hash("secret", "no salt").catch((error) => console.log(error.message));
const options = { memoryCost: 1024, timeCost: 2 };
const other = await argon2.hash("secret", options);
console.log(await argon2.verify(other, "secret"), await argon2.verify(other, "wrong"));
console.log(await argon2.hash("secret", { ...options, salt: Buffer.from("a fixed salt") }));
process.exit(0);
