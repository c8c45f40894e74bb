import openai
from support import answer

import conclave.gateway
from conclave.models import ModelAgent

client = openai.OpenAI(base_url="http://gateway/v1", api_key="simulated")


@conclave.protocol("assistant")
class Assistant(ModelAgent):
    def on_request(self, number: int, payload_bytes: int) -> None:
        task = self.begin_task(number)
        try:
            answer(client, "Where is my order?")
            self.complete(task)
        except openai.APIError as error:
            self.abandon(task, type(error).__name__)
