// A trace in memory, what is read off its lines, and what the page gets of it.

#include "tools/report/causality/causal_trace.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>
#include <unistd.h>
#include <zstd.h>

#include <cmath>
#include <fstream>
#include <limits>
#include <tuple>

#include "core/random.hpp"
#include "simulator/trace/format/line_fields.hpp"
#include "tools/report/causality/abbreviation.hpp"
#include "tools/report/causality/member_start.hpp"
#include "tools/report/explanations/explanation.hpp"
#include "tools/report/explanations/phrases.hpp"
#include "tools/report/explanations/space_time_svg.hpp"
#include "tools/report/page/columns.hpp"

namespace conclave {
namespace {

/// A trace of two groups, `replica` of four and `client` of one, that goes away again.
class TraceFile {
 public:
  explicit TraceFile(const std::string& events)
      : path_(std::filesystem::temp_directory_path() / fmt::format("conclave-causal_trace-{}.jsonl", ::getpid())) {
    std::ofstream(path_) << R"({"conclave":"0.1.0","format":1,"agents":[{"group":"replica","first":0,"count":4},)"
                         << R"({"group":"client","first":4,"count":1}],"faulty":[0]})"
                         << "\n"
                         << events;
  }
  ~TraceFile() { std::filesystem::remove(path_); }
  TraceFile(const TraceFile&) = delete;
  TraceFile& operator=(const TraceFile&) = delete;
  const std::filesystem::path& path() const { return path_; }

 private:
  std::filesystem::path path_;
};

std::string event(int time_ns, int agent, int number, const std::string& rest) {
  return fmt::format(R"({{"t":{},"agent":{},"n":{},"event":{}}})", time_ns, agent, number, rest) + "\n";
}

std::string said(int time_ns, int agent, int number, const std::string& record) {
  return event(time_ns, agent, number, R"("emitted","record":{)" + record + "}");
}

/// Replica 0 proposes a to replica 1 and b to replica 2, each of which decides what it has got.
std::string two_faced() {
  const auto slot = [](const char* name, const char* digest) {
    return fmt::format(R"("name":"{}","phase":"p","view":0,"sequence":1,"digest":"{}")", name, digest);
  };
  const auto quorum = [&](const char* digest, int voters) {
    return slot("certified", digest) + fmt::format(R"(,"group_first":0,"voters":[{}])", voters);
  };
  return event(0, 0, 0, R"("started")") +
         said(0, 0, 1, R"("name":"fault_injected","behaviour":"two_faced","what":"doubled","message":"")") +
         said(1, 0, 2, slot("proposed", "aa")) +
         event(1, 0, 3, R"("sent","message":0,"kind":"proposal","to":1,"bytes":9,"body":{"name":"proposal"})") +
         said(2, 0, 4, slot("proposed", "bb")) +
         event(2, 0, 5, R"("sent","message":1,"kind":"proposal","to":2,"bytes":9,"body":{"name":"proposal"})") +
         event(5, 1, 0, R"("delivered","from":0,"message":0,"kind":"proposal","latency_ns":4)") +
         said(5, 1, 1, quorum("aa", 0b1011)) + said(5, 1, 2, slot("decided", "aa")) +
         event(6, 2, 0, R"("delivered","from":0,"message":1,"kind":"proposal","latency_ns":4)") +
         said(6, 2, 1, quorum("bb", 0b1101)) + said(6, 2, 2, slot("decided", "bb"));
}

}  // namespace

TEST_CASE("line fields: members as they are written") {
  LineFields fields(R"({"t":12,"text":"a\"},{b","deep":{"x":[1,{"y":"]"}]},"last":true})");
  REQUIRE(fields.next());
  CHECK(fields.number() == 12);
  REQUIRE(fields.next());
  CHECK(fields.text() == R"(a\"},{b)");
  CHECK_FALSE(fields.number());
  REQUIRE(fields.next());
  CHECK(fields.value() == R"({"x":[1,{"y":"]"}]})");
  REQUIRE(fields.next());
  CHECK(fields.value() == "true");
  CHECK_FALSE(fields.next());
  for (const char* damaged : {"", "[1]", "{", R"({"a)", R"({"a":)", R"({"a":"b)", R"({"a":{"b":1)", "{1:2}"}) {
    CAPTURE(damaged);
    CHECK_FALSE(LineFields(damaged).next());
  }
}

TEST_CASE("member start: only the object's own members are found") {
  const std::string_view object = R"({"ab":{"a":1},"a":{"x":2},"y":3})";
  CHECK(member_start(object, "a") == R"({"x":2},"y":3})");
  CHECK(value_at(object, "a.x") == "2");
  for (const char* path : {"a.y", "a.y.x", "x.a", "y.a"}) CHECK(value_at(object, path).empty());
}

TEST_CASE("causal_trace: what led to what") {
  const TraceFile file(
      event(0, 0, 0, R"("started")") +
      event(0, 0, 1, R"("sent","message":0,"kind":"ping","to":"many","bytes":9,"body":{"name":"ping"})") +
      event(3, 1, 0, R"("delivered","from":0,"message":0,"kind":"ping","latency_ns":3)") +
      event(3, 1, 1, R"("sent","message":0,"kind":"pong","to":0,"bytes":9,"body":{"name":"pong"})") +
      event(4, 0, 2, R"("dropped","from":1,"message":0,"kind":"pong","reason":"loss")"));
  const CausalTrace trace(file.path());
  REQUIRE(trace.rows().size() == 5);
  for (const std::size_t row : {1, 2, 3}) CHECK(trace.rows()[row].cause == row - 1);
  CHECK(trace.rows()[4].cause == 3);
  CHECK(trace.text(trace.rows()[2]) == R"({"name":"ping"})");
  CHECK(in_words(trace, trace.rows()[4]) == "“pong” from replica[1] to replica[0] is lost in transit");
  CHECK(trace.find(3, 1, 1) == 3);
  CHECK(trace.find(3, 1, 2) == CausalTrace::kNone);
}

TEST_CASE("causal_trace: a message that takes no time arrives before it leaves") {
  const TraceFile file(event(0, 0, 0, R"("delivered","from":1,"message":7,"kind":"ping","latency_ns":0)") +
                       event(0, 1, 0, R"("sent","message":7,"kind":"ping","to":0,"bytes":9,"body":{"name":"ping"})"));
  const CausalTrace trace(file.path());
  CHECK(trace.rows()[0].cause == 1);
}

TEST_CASE("causal rows: packing loses nothing, at any width and after a replacement") {
  const auto fields = [](const CausalTraceRow& row) {
    return std::tuple(row.time_ns, row.number, row.message, row.amount, row.text_begin, row.text_size, row.agent,
                      row.peer, row.subject, row.cause, row.kind, row.reason, row.copy,
                      std::vector(row.faults.begin(), row.faults.end()));
  };
  std::uint64_t drawn = 0;
  const auto random_row = [&](std::size_t position) {
    const auto wide = [&] { return Stream(1, "rows").at(drawn++) >> position / 256; };
    const auto narrow = [&] { return static_cast<std::uint32_t>(wide()); };
    CausalTraceRow row{static_cast<std::int64_t>(wide() / 2),
                       wide(),
                       wide(),
                       wide(),
                       wide(),
                       narrow(),
                       narrow(),
                       narrow() - 1,
                       narrow(),
                       narrow(),
                       static_cast<EventKind>(wide() % kEventKinds),
                       static_cast<std::uint8_t>(wide()),
                       static_cast<std::uint8_t>(wide())};
    if (wide() % 2 == 0) row.faults.add(wide() % 9);
    return row;
  };
  std::vector<CausalTraceRow> plain;
  CausalRows rows;
  for (std::size_t i = 0; i < 16'300; i++) {
    rows.push_back(plain.emplace_back(random_row(i)));
    if (i % 1000 == 0) rows.replace(i / 2, plain[i / 2] = random_row(0));
  }
  for (std::size_t i = 0; i < plain.size(); i++) REQUIRE((fields(rows[i]) == fields(plain[i])));
}

TEST_CASE("packed texts: a held text outlasts glances at other blocks") {
  PackedTexts texts;
  const auto text = [](std::uint64_t number) { return fmt::format("{:100}", number); };
  for (std::uint64_t i = 0; i < 3333; i++) texts.append(text(i));
  const std::string_view held = texts.hold(70'000, 100);
  for (std::uint64_t i = 0; i < 3333; i++) REQUIRE(texts.glance(100 * i, 100) == text(i));
  CHECK(texts.glance(0, 100) == text(0));
  CHECK(held == text(700));
}

TEST_CASE("causal_trace: damage is reported with its line") {
  for (const char* line :
       {R"({"t":1,"agent":0,"n":1,"event":"sta)", R"({"t":1,"agent":9,"n":1,"event":"started"})",
        R"({"t":1,"agent":0,"event":"started"})", R"({"t":1,"agent":0,"n":1,"event":"invented"})", "}"}) {
    CAPTURE(line);
    const TraceFile file(event(0, 0, 0, R"("started")") + line + "\n");
    CHECK_THROWS_WITH_AS(CausalTrace(file.path()), doctest::Contains("line 3: damaged"), TraceError);
  }
}

TEST_CASE("story: two decisions hang on who has voted for both") {
  const TraceFile file(two_faced());
  const CausalTrace trace(file.path());
  const Explanation story = tell(trace, {{trace.find(6, 2, 2), trace.find(5, 1, 2)}, "detail"});
  CHECK(story.sentence == "replica[1] and replica[2] decided different values for slot 1: A (view 0) and B (view 0).");
  std::string steps;
  for (const ExplanationStep& step : story.steps)
    steps += step.text + (step.fault.empty() ? "" : " !" + step.fault) + "\n";
  CHECK(steps ==
        "replica[0] proposes value A for slot 1 in view 0 !two_faced\n"
        "replica[0] proposes value B for slot 1 in view 0 !two_faced\n"
        "replica[0..1], replica[3] vote for value A: a quorum\n"
        "replica[1] decides value A for slot 1 in view 0\n"
        "replica[0], replica[2..3] vote for value B: a quorum\n"
        "replica[0], replica[3] have voted for both !two_faced\n"
        "replica[2] decides value B for slot 1 in view 0\n");
  const std::string picture = draw(trace, story);
  CHECK(picture.starts_with("<svg "));
  CHECK(picture.find("side1") != std::string::npos);
}

TEST_CASE("story: what became of a request that nobody answered") {
  const TraceFile file(
      event(0, 4, 0, R"("requested","request":1)") + said(0, 4, 1, R"("name":"request_issued","request":1)") +
      event(0, 4, 2, R"("sent","message":0,"kind":"request","to":1,"bytes":9,"body":{"name":"request"})") +
      event(1, 1, 0, R"("dropped","from":4,"message":0,"kind":"request","reason":"host_off")") +
      event(2, 2, 0, R"("dropped","from":3,"message":0,"kind":"vote","reason":"loss")"));
  const CausalTrace trace(file.path());
  const Explanation story = tell(trace, {{1}, "request 1 never completed"});
  CHECK(story.sentence == "request 1 never completed.");
  REQUIRE(story.steps.size() == 2);  // the lost vote has nothing to do with it
  CHECK(story.steps[0].text == "client[0] issues request 1, which waits until the end for a leader to propose it");
  CHECK(story.steps[1].text == "“request” from client[0] to replica[1] is lost because a host is down");
  CHECK(story.steps[1].fault == "lost");
}

TEST_CASE("story: of a run in which nothing failed, the first message that came to its end") {
  const auto submitted = [](int time_ns, int number) {
    return event(time_ns, 1, 4 * number, fmt::format(R"("requested","request":{})", number)) +
           said(time_ns, 1, 4 * number + 1, fmt::format(R"("name":"message_submitted","number":{})", number)) +
           event(time_ns, 1, 4 * number + 2,
                 fmt::format(R"("sent","message":{},"kind":"data","to":2,"bytes":9,"body":{{"name":"data"}})", number));
  };
  const TraceFile file(
      submitted(0, 1) + event(1, 2, 0, R"("dropped","from":1,"message":1,"kind":"data","reason":"loss")") +
      submitted(5, 2) + event(7, 2, 1, R"("delivered","from":1,"message":2,"kind":"data","latency_ns":2)") +
      said(7, 2, 2, R"("name":"message_received","message":{"author":1,"life":0,"number":2})"));
  const CausalTrace trace(file.path());
  const Explanation story = tell_of_first(trace);
  REQUIRE(story.steps.size() == 2);
  CHECK(story.steps[0].text == "replica[1] submits message 2");
  CHECK(story.steps[1].text == "replica[2] delivers message 2 of replica[1]");
  CHECK(story.arrows.size() == 1);
  CHECK(story.sides == std::vector<std::string>{"data"});

  CHECK(tell_of_time(trace, 0, 4).arrows.size() == 1);
  CHECK(tell_of_time(trace, 0, 5).arrows.size() == 2);
  CHECK(draw(trace, tell_of_time(trace, 2, 4)).empty());
}

TEST_CASE("causal_trace: messages of programs are called by their type") {
  const TraceFile file(
      said(1, 4, 0, R"("name":"operation_begun","process":0,"function":"read","value":null,"final":false)") +
      event(1, 4, 1,
            R"("sent","message":0,"kind":"node_message","to":1,"bytes":9,"body":{"name":"node_message","body":)"
            R"({"msg_id":1,"type":"read_all"}})") +
      event(2, 1, 0, R"("delivered","from":4,"message":0,"kind":"node_message","latency_ns":1)") +
      said(3, 1, 1,
           R"("name":"operation_ended","process":0,"function":"read","end":"ok","value":")" + std::string(79, 'a') +
               R"(äb","problem":"")"));
  const CausalTrace trace(file.path());
  REQUIRE(trace.rows().size() == 4);
  CHECK(in_words(trace, trace.rows()[0]) == "client[0] invokes read");
  CHECK(in_words(trace, trace.rows()[1]) == "client[0] sends read all to replica[1]");
  CHECK(in_words(trace, trace.rows()[2]) == "replica[1] processes read all from client[0]");
  CHECK(in_words(trace, trace.rows()[3]) == "replica[1] completes read: ok, " + std::string(79, 'a') + "…");
}

TEST_CASE("story: a duplicate shows both deliveries and only losses that can be a cause") {
  const auto copy = [](int time_ns, int number) {
    return event(time_ns, 1, number,
                 fmt::format(R"("sent","message":{},"kind":"data","to":2,"bytes":9,"body":{{"name":"data"}})", number));
  };
  const auto delivery = [](int time_ns, int number) {
    return event(time_ns, 2, 2 * number,
                 fmt::format(R"("delivered","from":1,"message":{},"kind":"data","latency_ns":2)", number)) +
           said(time_ns, 2, 2 * number + 1, R"("name":"message_received","message":{"author":1,"life":0,"number":1})");
  };
  const TraceFile file(
      copy(0, 0) + delivery(2, 0) + event(3, 1, 1, R"("dropped","from":2,"message":0,"kind":"ack","reason":"loss")") +
      copy(5, 2) + event(6, 1, 3, R"("dropped","from":2,"message":1,"kind":"late","reason":"loss")") + delivery(7, 2));
  const CausalTrace trace(file.path());
  std::string steps;
  for (const ExplanationStep& step : tell(trace, {{trace.find(7, 2, 5)}, "twice"}).steps) steps += step.text + "\n";
  CHECK(steps ==
        "replica[1] sends data to replica[2]\n"
        "replica[2] delivers message 1 of replica[1]\n"
        "“ack” from replica[2] to replica[1] is lost in transit\n"
        "replica[1] sends data to replica[2]\n"
        "replica[2] delivers message 1 of replica[1]\n");
}

TEST_CASE("abbreviation: large values go and the inner message stays") {
  const std::string large = "[" + std::string(200, '1') + "]";
  const std::string object = R"({"name":"envelope","body":{"counts":)" + large + R"(,"body":{"name":"vote"}},"n":1})";
  std::string out = "x";
  append_abbreviated(object, 100, out);
  CHECK(out ==
        R"json(x{"name":"envelope","body":{"counts":"(202 bytes, see the trace)","body":{"name":"vote"}},"n":1})json");
  out.clear();
  append_abbreviated(object, object.size(), out);
  CHECK(out == object);
}

TEST_CASE("phrases: each field that is named is one of the record") {
  for (const Phrase& phrase : phrases()) {
    CAPTURE(std::string(phrase.record));
    const RecordType* type = find_record_type(phrase.record);
    REQUIRE(type != nullptr);
    std::string record = "{\"name\":0";
    type->write_json(*type->make(nullptr), record);
    record += '}';
    std::string_view words = phrase.words;
    for (std::size_t open = words.find('{'); open != words.npos; open = words.find('{')) {
      std::string_view path = words.substr(open + 1, words.find('}') - open - 1);
      words.remove_prefix(words.find('}') + 1);
      path.remove_prefix(std::min(path.find_first_not_of("@~#"), path.size()));
      path = path.substr(0, path.find('|'));
      CAPTURE(std::string(path));
      std::string_view value = record;
      for (; !path.empty(); path.remove_prefix(std::min(path.find('.'), path.size() - 1) + 1))
        value = LineFields::find(value, path.substr(0, path.find('.')));
      CHECK_FALSE(value.empty());
    }
  }
}

TEST_CASE("markup: text of users stays text") {
  CHECK(markup_text("<script>\"a\" & b</script>\x01") == "&lt;script&gt;&quot;a&quot; &amp; b&lt;/script&gt;");
}

TEST_CASE("columns: packed as described") {
  Columns columns;
  columns.add("a", std::vector<std::int64_t>{5, 3, 300});
  columns.add("b", std::vector<double>{0.5});
  columns.add_text("c", "xy");
  const std::string packed = columns.pack({{"of", "test"}});
  std::string block(1000, '\0');
  block.resize(ZSTD_decompress(block.data(), block.size(), packed.data(), packed.size()));
  const auto size = static_cast<unsigned char>(block[0]);
  CHECK(block.substr(4, size) == R"({"of":"test","columns":[["a","whole",3,4],["b","real",1,8],["c","text",2,2]]})");
  // 5 is 10, -2 is 3, 297 is 594: 0xd2 0x04.
  CHECK(block.substr(4 + size) == std::string("\x0a\x03\xd2\x04\0\0\0\0\0\0\xe0\x3fxy", 14));
}

}  // namespace conclave
