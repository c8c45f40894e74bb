// Checkers pack or forget settled work. A violation that concerns the first unit is still found thousands later.

#include <doctest/doctest.h>

#include <map>
#include <string>

#include "checkers/order_checker.hpp"
#include "core/catalog.hpp"
#include "core/random.hpp"
#include "observe/delivery/copy_book.hpp"
#include "words/auction/events.hpp"
#include "words/consensus/events.hpp"

namespace conclave {
namespace {

constexpr std::uint64_t kLongRunUnits = 3000;

struct LongRun {
  Roster roster;
  std::unique_ptr<Checker> checker;
  std::uint64_t events = 0;

  explicit LongRun(std::string_view name) {
    roster.add("a", 3, "raft");
    Diagnostics diagnostics;
    checker = CheckerCatalog::configure(name, Value(), diagnostics)
                  .make({.roster = roster, .seed = 1, .heal_at = kStartOfRun, .stop_at = kNever});
  }
  template <class Kind>
  void tell(std::uint32_t by, Kind record) {
    events++;
    checker->observe({.time = Time(std::chrono::milliseconds(events)),
                      .agent = agent(by),
                      .number = events,
                      .kind = EventKind::emitted,
                      .type = &kRecordType<Kind>,
                      .record = share(std::move(record))});
  }
  Verdict verdict() { return checker->conclude({Time(std::chrono::hours(1)), false}); }

  void execute(std::uint32_t by, std::uint64_t slot, const Digest& value) {
    tell(by, Decided{.sequence = slot, .digest = value});
    tell(by, Executed{.sequence = slot, .request = slot, .digest = value, .request_digest = value, .result = value});
  }
  void sell(std::uint64_t number) {
    AuctionOpened opened;
    opened.auction = number;
    opened.terms.mechanism = "first_price";
    opened.tasks.emplace_back().number = number;
    opened.tasks.back().reserve = 10;
    tell(0, std::move(opened));
    tell(0, BidScored{.auction = number, .task = number, .bidder = agent(1), .price = 5});
    tell(0, TaskAwarded{.auction = number, .task = number, .bidder = agent(1), .payment = 5});
    tell(0, ContractEnded{.auction = number, .task = number, .bidder = agent(1)});
    tell(0, BidderPaid{.auction = number, .task = number, .bidder = agent(1), .amount = 5});
    tell(0, TaskClosed{.auction = number, .task = number, .done = true, .bidder = agent(1)});
  }
};

}  // namespace

TEST_CASE("long runs: a late replica that differs in the last byte of the first slot is found") {
  for (const char* name : {"agreement", "total_order"}) {
    CAPTURE(name);
    LongRun run(name);
    for (std::uint64_t slot = 1; slot <= kLongRunUnits; slot++) run.execute(0, slot, Digest::of(std::to_string(slot)));
    Digest value = Digest::of("1");
    run.execute(1, 1, value);
    CHECK(run.verdict().holds);
    value.bytes.back() ^= 1;
    run.execute(2, 1, value);
    const Verdict verdict = run.verdict();
    REQUIRE(!verdict.holds);
    CHECK(verdict.subject.events.front().agent == agent(0));
    CHECK(verdict.subject.events.front().time <= Time(std::chrono::milliseconds(2)));
  }
}

TEST_CASE("long runs: a late duplicate of the first message is found") {
  LongRun run("no_duplication");
  for (std::uint64_t number = 1; number <= kLongRunUnits; number++) {
    run.tell(0, MessageSubmitted{.number = number, .to = {agent(1), 1, {}}});
    run.tell(1, MessageReceived{.message = {agent(0), 0, number}});
  }
  CHECK(run.verdict().holds);
  run.tell(1, MessageReceived{.message = {agent(0), 0, 1}});
  CHECK(run.verdict().detail.starts_with("a[1] was handed message 1 of a[0] again"));
}

TEST_CASE("long runs: an award and a payment for a forgotten auction are found") {
  LongRun awards("auction_awards"), payments("auction_payments");
  for (LongRun* run : {&awards, &payments}) {
    for (std::uint64_t number = 1; number <= 300; number++) run->sell(number);
    CHECK(run->verdict().holds);
    CHECK(run->verdict().judged == 300);
    run->tell(0, TaskAwarded{.auction = 1, .task = 1, .bidder = agent(2), .payment = 5});
    run->tell(0, BidderPaid{.auction = 1, .task = 1, .bidder = agent(1), .amount = 5});
  }
  CHECK(awards.verdict().detail.ends_with("awarded task 1 to a[2], after the end of its auction"));
  CHECK(payments.verdict().detail.ends_with("for task 1, for the second time"));
}

TEST_CASE("long runs: an auction that ends early can take bids until its deadline") {
  for (const int deadline_ms : {100, 50}) {
    CAPTURE(deadline_ms);
    LongRun run("auction_bids");
    AuctionOpened opened;
    opened.auction = 1;
    opened.deadline = Time(std::chrono::milliseconds(deadline_ms));
    opened.tasks.emplace_back().number = 1;
    run.tell(0, std::move(opened));
    run.tell(0, TaskClosed{.auction = 1, .task = 1, .done = true, .bidder = agent(1)});
    run.tell(2, BidPlaced{.auctioneer = agent(0), .auction = 1, .task = 1, .price = 5});
    run.events = 100;
    run.checker->observe(
        {.time = Time(std::chrono::milliseconds(100)), .agent = agent(0), .kind = EventKind::delivered});
    run.tell(0, BidTaken{.auction = 1, .bidder = agent(2)});
    run.tell(0, BidScored{.auction = 1, .task = 1, .bidder = agent(2), .price = 5});
    CHECK(run.verdict().holds == (deadline_ms == 100));
  }
}

TEST_CASE("long runs: each price that a bidder has placed counts, and only for its task") {
  const auto verdict = [](std::uint64_t task, Millionths price, int times_taken = 1) {
    LongRun run("auction_bids");
    run.tell(0, AuctionOpened{.auction = 1, .deadline = kNever});
    run.tell(2, BidPlaced{.auctioneer = agent(0), .auction = 1, .task = 1, .price = 5});
    run.tell(2, BidPlaced{.auctioneer = agent(0), .auction = 1, .task = 3, .price = 6});
    for (int i = 0; i < times_taken; i++) run.tell(0, BidTaken{.auction = 1, .bidder = agent(2)});
    run.tell(0, BidScored{.auction = 1, .task = task, .bidder = agent(2), .price = price});
    return run.verdict();
  };
  CHECK(verdict(1, 5).holds);
  CHECK(verdict(3, 6).holds);
  CHECK(verdict(1, 6).detail.ends_with("placed at another price"));
  CHECK(verdict(3, 5).detail.ends_with("placed at another price"));
  CHECK(verdict(2, 6).detail.ends_with("never placed"));
  CHECK(verdict(1, 5, 0).detail.ends_with("that it has not taken"));
  CHECK(verdict(1, 5, 2).detail.ends_with("a second bid of a[2] in auction 1"));
}

TEST_CASE_TEMPLATE("long runs: a book finds and lists the copies of all kinds of messages", Mark, std::uint64_t,
                   double) {
  const std::vector<Addressees> kinds{{agent(4), 1, {}},
                                      {agent(0), 100, {}},
                                      {kNobody, 0, {agent(2)}},
                                      {kNobody, 0, {agent(0), agent(2), agent(7), agent(90)}}};
  CopyBook<Mark> book;
  std::vector<std::pair<std::uint64_t, AgentId>> expected, listed;
  for (std::uint64_t number = 1; number <= 100; number++) {
    const Addressees& to = kinds[number < 70 ? 0 : number % kinds.size()];
    REQUIRE(book.submit(agent(2), MessageSubmitted{.number = number, .to = to}));
    to.each(agent(2), [&](AgentId id) { expected.emplace_back(number, id); });
  }
  std::size_t found = 0;
  for (std::uint64_t number = 0; number <= 101; number++)
    for (const AgentId id : AgentRange{agent(0), 101})
      if (Mark* mark = book.find({agent(2), 0, number}, id)) *mark = static_cast<Mark>(++found);
  book.each([&](const MessageName& message, AgentId to, const Mark& mark) {
    if (mark == static_cast<Mark>(listed.size() + 1)) listed.emplace_back(message.number, to);
  });
  CHECK(found == expected.size());
  CHECK(listed == expected);
}

TEST_CASE("long runs: a user's order checker compares the messages of its own lanes") {
  struct OrderByContent final : OrderChecker {
    explicit OrderByContent(const RunFacts& facts) : OrderChecker("content", {}, facts) {}
    std::uint32_t lane_of(const MessageSubmitted& message) const override { return message.content == 0 ? 0 : 1; }
  };
  const auto holds_if_swapped = [](std::uint64_t first, std::uint64_t second) {
    LongRun run("fifo_order");
    run.checker = std::make_unique<OrderByContent>(
        RunFacts{.roster = run.roster, .seed = 1, .heal_at = kStartOfRun, .stop_at = kNever});
    for (std::uint64_t number = 1; number <= kLongRunUnits; number++)
      run.tell(0, MessageSubmitted{.number = number, .to = {agent(1), 1, {}}, .content = number % 100 == 0});
    for (const std::uint64_t number : {second, first}) run.tell(1, MessageReceived{.message = {agent(0), 0, number}});
    return run.verdict().holds;
  };
  CHECK(holds_if_swapped(1, 100));
  CHECK(holds_if_swapped(100, 101));
  CHECK_FALSE(holds_if_swapped(1, 101));
  CHECK_FALSE(holds_if_swapped(100, 200));
}

TEST_CASE_TEMPLATE("long runs: the lists of many authors and lives equal plain vectors", Row, std::uint64_t, double) {
  using Name = std::pair<AgentId, std::uint64_t>;
  for (const std::uint32_t authors : {1u, 7u, 2000u}) {
    Random random(Stream(authors, "author lists"));
    AuthorLists<Row> lists;
    std::map<Name, std::vector<Row>> model, listed;
    for (std::uint64_t step = 0; step < 40'000; step++) {
      const AgentId author = agent(random.below(4) == 0 ? 0 : random.below(authors));
      const std::uint64_t life = random.below(100) == 0 ? random.below(3) : step / 15'000;
      std::vector<Row>& rows = model[{author, life}];
      rows.push_back(static_cast<Row>(step));
      lists.push_back(author, life, rows.back());
      const std::uint64_t position = rows.size() - 1 - random.below(std::min<std::size_t>(rows.size(), 100));
      REQUIRE(lists.get(author, life, position) == rows[position]);
      *lists.find(author, life, position) = ++rows[position];
      REQUIRE(lists.find(author, life, rows.size()) == nullptr);
    }
    lists.each_list([&](AgentId author, std::uint64_t life) {
      lists.each_row(author, life, [&](std::uint64_t position, const Row& row) {
        REQUIRE(position == listed[{author, life}].size());
        listed[{author, life}].push_back(row);
      });
    });
    CHECK(listed == model);
    CHECK(lists.size(agent(authors), 0) == 0);
  }
}

}  // namespace conclave
