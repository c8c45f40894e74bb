// The example of docs/reference/cpp-api.md, which shows the lines between the two markers.

#include <doctest/doctest.h>

#include <algorithm>
#include <vector>

#include "core/catalog.hpp"
#include "core/disk.hpp"
#include "unit/lab/rehearsal.hpp"

namespace conclave {
namespace {

// example begins
struct Ticket : RecordOf<Ticket> {
  static constexpr std::string_view kName = "ticket";
  std::uint64_t number = 0;
  static void fields(auto& self, auto& field) { field("number", self.number); }
};

/// Announces a new number for each request, and never the same one twice.
class TicketCounter final : public Protocol {
 public:
  void step(const View& view, const Input& input, Outbox& out) override {
    Disk disk(view, out);
    if (std::holds_alternative<Start>(input))
      for (const RecordPtr& record : disk.recovered()) last_ = record->as<Ticket>()->number;
    if (!std::holds_alternative<Request>(input)) return;

    const RecordPtr ticket = share(Ticket{.number = ++last_});
    if (disk.records() < 100) {
      disk.write(ticket);
    } else {
      disk.compact({ticket});
    }
    disk.barrier();  // without it, a power failure makes a number repeat
    out.broadcast(view.peers, ticket);
  }

 private:
  std::uint64_t last_ = 0;
};

const bool registered = ProtocolCatalog::add<TicketCounter>(
    {.name = "ticket_counter", .family = "any", .summary = "hands out unique numbers", .persists = true});
// example ends

}  // namespace

TEST_CASE("the manual's ticket counter repeats no number across power failures") {
  using namespace std::chrono_literals;
  lab::Rehearsal lab;
  lab.add("node", 2, "disk{sync=3ms}, ticket_counter");
  std::vector<std::uint64_t> numbers;
  lab.on_delivery([&](const lab::Letter& letter) { numbers.push_back(letter.body.as<Ticket>()->number); });
  lab.start();
  for (int i = 1; i <= 500; i++) {
    lab.request(agent(0));
    lab.run_until(Time(i * 1ms));
    if (i % 37 == 0) lab.restart(agent(0));
  }
  CHECK(numbers.size() > 300);
  CHECK(std::ranges::adjacent_find(numbers, std::greater_equal()) == numbers.end());
}

}  // namespace conclave
