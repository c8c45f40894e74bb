// The containers of a Session in place of those of the standard library. Each body runs on the standard container,
// which shows that its expectations are right, and on ours.

#include <doctest/doctest.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "protocols/auction/selling/session.hpp"

namespace conclave {
namespace {

using ReasonMap = std::map<AgentId, std::string>;
using BidderTree = std::set<AgentId>;
using BidderVector = std::vector<AgentId>;

constexpr AgentId kAnn{3}, kBen{31}, kCat{32}, kDan{5000};

std::string joined_reasons(const auto& map) {
  std::string text;
  for (const auto& [bidder, reason] : map) text += reason;
  return text;
}

template <class Map>
void check_map_insertion(Map& map) {
  std::string& first = map[kDan] = "d";
  CHECK(map.emplace(kBen, "b").second);
  CHECK(map.emplace(kBen, std::string("x")).first->second == "b");
  CHECK(map.try_emplace(kAnn, 1, 'a').second);
  CHECK(!map.insert({kAnn, "x"}).second);
  CHECK(map.insert_or_assign(kCat, "x").second);
  CHECK(!map.insert_or_assign(kCat, "c").second);
  CHECK(map.emplace_hint(map.end(), kNobody, "e")->first == kNobody);
  const ReasonMap others{{kAnn, "x"}, {agent(0), "0"}};
  std::ranges::copy(others, std::inserter(map, map.begin()));
  CHECK(joined_reasons(map) == "0abcde");
  CHECK(&first == &map.at(kDan));
}

template <class Map>
void check_map_lookup(Map& map) {
  static_assert(std::ranges::bidirectional_range<Map> && std::ranges::bidirectional_range<const Map>);
  map = {{kDan, "d"}, {kAnn, "a"}, {kCat, "c"}, {kBen, "b"}};
  CHECK(map.count(kBen) == 1);
  CHECK(map.count(agent(4)) == 0);
  CHECK_THROWS_AS(map.at(agent(99)), std::out_of_range);
  CHECK(map.lower_bound(kCat)->first == kCat);
  CHECK(map.upper_bound(kCat)->first == kDan);
  CHECK(std::prev(map.lower_bound(agent(99)))->first == kCat);
  CHECK((map.upper_bound(kNobody) == map.cend()));
  CHECK(std::distance(map.equal_range(kBen).first, map.equal_range(kBen).second) == 1);
  for (auto& [bidder, reason] : map) reason += "!";
  CHECK(joined_reasons(std::vector(map.crbegin(), map.crend())) == "d!c!b!a!");
}

template <class Map>
void check_map_erasure(Map& map) {
  const ReasonMap all{{kAnn, "a"}, {kBen, "b"}, {kCat, "c"}, {kDan, "d"}};
  map = all;
  auto at = map.begin();
  map.erase(at++);
  CHECK(map.erase(at)->first == kCat);
  CHECK(map.erase(kAnn) == 0);
  CHECK(map.erase(map.begin(), map.find(kDan))->first == kDan);
  CHECK(map.size() == 1);
  map.insert(all.begin(), all.end());
  CHECK(std::erase_if(map, [](const auto& entry) { return entry.second > "b"; }) == 2);
  Map other = map;
  map.clear();
  CHECK((map < other && other < all && all != other));
  std::swap(map, other);
  CHECK(other.empty());
  CHECK(map.extract(kAnn).mapped() == "a");
  other[kDan] = "d";
  map.merge(other);
  CHECK((map == ReasonMap{{kBen, "b"}, {kDan, "d"}}));
}

template <class Map>
void check_map_conversion(Map& map) {
  map = {{kAnn, "a"}, {kBen, "b"}};
  auto earlier = map.begin();
  const ReasonMap& view = std::as_const(map);
  earlier->second = "A";
  map[kCat] = "c";
  [](ReasonMap& same) { same.erase(kBen); }(map);
  CHECK(joined_reasons(view) == "Ac");
  CHECK((++earlier == map.find(kCat)));
  const ReasonMap::const_iterator found = map.find(kAnn);
  CHECK((found != map.end()));
  map.erase(found);
  ReasonMap copy(map);
  CHECK(joined_reasons(copy) == "c");
  map = Map{{kDan, "d"}};
  CHECK(joined_reasons(view) == "d");
  copy = map;
  CHECK((copy == view));
}

}  // namespace

TEST_CASE_TEMPLATE("auction session: the answers have the interface of a map", Map, ReasonMap,
                   decltype(Session::declined)) {
  for (const auto check :
       {check_map_insertion<Map>, check_map_lookup<Map>, check_map_erasure<Map>, check_map_conversion<Map>}) {
    Map fresh, converted;
    check(fresh);
    CHECK(static_cast<const ReasonMap&>(converted).empty());
    check(converted);
  }
}

TEST_CASE_TEMPLATE("auction session: the waiting bidders have the interface of a set", Set, BidderTree,
                   decltype(Session::waiting)) {
  Set set{kDan, kAnn, kDan};
  const BidderTree& view = set;
  CHECK(set.insert(kCat).second);
  CHECK(!set.emplace(kCat).second);
  CHECK(*set.insert(set.end(), kBen) == kBen);
  CHECK(std::ranges::equal(set, BidderVector{kAnn, kBen, kCat, kDan}));
  CHECK((set == view && view == set));
  CHECK(set.count(kBen) + set.count(agent(4)) == 1);
  CHECK((set.find(agent(4)) == set.end()));
  CHECK((*set.lower_bound(kBen) == kBen && *set.upper_bound(kBen) == kCat && *set.rbegin() == kDan));
  CHECK(*set.erase(set.find(kBen)) == kCat);
  CHECK(set.erase(kBen) + set.erase(kCat) == 1);
  CHECK(std::erase_if(set, [](AgentId bidder) { return bidder == kAnn; }) == 1);
  CHECK((static_cast<const BidderTree&>(set) == BidderTree{kDan}));
  BidderTree others{kBen, kDan};
  set.merge(others);
  CHECK((others == BidderTree{kDan} && set < others));
  CHECK(set.extract(kDan).value() == kDan);
  const BidderTree taken = std::exchange(set, others);
  CHECK((taken == BidderTree{kBen} && view == others));
  set = {};
  CHECK(view.empty());
}

TEST_CASE_TEMPLATE("auction session: the waiting bidders have the interface of a vector", Vector, BidderVector,
                   decltype(Session::waiting)) {
  Vector vector;
  vector = BidderVector{kDan};
  vector.push_back(kAnn);
  std::ranges::sort(vector);
  const BidderVector middle{kBen, kCat};
  vector.insert(vector.begin() + 1, middle.begin(), middle.end());
  CHECK(std::erase(vector, kCat) == 1);
  CHECK(*vector.insert(vector.end() - 1, kCat) == kCat);
  [](BidderVector& same) { same.pop_back(); }(vector);
  CHECK(std::span<const AgentId>(vector).back() == vector[2]);
  const BidderVector taken = std::exchange(vector, {});
  CHECK((taken == BidderVector{kAnn, kBen, kCat} && vector != taken && vector == Vector()));
}

}  // namespace conclave
