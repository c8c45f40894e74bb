"""A payment service. It needs the packages fastapi and uvicorn."""

import asyncio
import sqlite3

from fastapi import FastAPI, Header

app = FastAPI()
database = sqlite3.connect("payments.db")
database.execute("CREATE TABLE IF NOT EXISTS charges (key TEXT UNIQUE, item TEXT)")


@app.post("/charges/{item}")
async def charge(item: str, idempotency_key: str | None = Header(None)) -> None:
    with database:
        database.execute("INSERT OR IGNORE INTO charges VALUES (?, ?)", (idempotency_key, item))
    await asyncio.sleep(1)  # stands for sending the receipt


@app.get("/charges")
async def charges() -> list[str]:
    return [item for item, in database.execute("SELECT item FROM charges")]
