// `new_view: digests`: the NEW-VIEW names the view changes of V by signer and digest. A backup has received and
// verified most of them already, because each was sent to all. It fetches the others.
//
//   primary                      backup                         a peer, then the primary, and so on
//      |--- short NEW-VIEW -------->| looks up V                        |
//      |                            |--- fetch: the missing names ----->|
//      |                            |<-- those view changes ------------|
//      |                            | checks O against V, enters the view
//
// Safety is that of view_change.cpp: a backup enters the view only with the whole of V, each member verified. A primary
// that names view changes which nobody can supply is replaced when the view timer expires, like a silent one. Any other
// invalid NEW-VIEW convicts its primary, as a full one does.

#include <algorithm>
#include <utility>

#include "protocols/consensus/pbft/accusations.hpp"

namespace conclave {

namespace {

/// After this many fetches a NEW-VIEW is dropped. If it was genuine, a STATUS brings it again.
constexpr std::uint32_t kFetchesMax = 8;

}  // namespace

PbftShortNewView Pbft::shorten(const PbftNewView& news) {
  PbftShortNewView shortened{.view = news.view, .proposals = news.proposals};
  for (const PbftViewChangePtr& change : news.view_changes)
    shortened.view_changes.push_back({.signer = change->signature.signer, .digest = change->digest()});
  return shortened;
}

PbftViewChangePtr* Pbft::Assembly::place_of(const PbftViewChange& change) {
  const std::vector<PbftViewChangeName>& names = news->view_changes;
  const auto name = std::ranges::lower_bound(names, change.signature.signer, {}, &PbftViewChangeName::signer);
  if (name == names.end() || name->signer != change.signature.signer) return nullptr;
  PbftViewChangePtr& place = found[static_cast<std::size_t>(name - names.begin())];
  return !place && name->digest == change.digest() ? &place : nullptr;
}

void Pbft::on_short_new_view(const View& view, AgentId from, const RecordPtr& body, Outbox& out) {
  const auto news = std::static_pointer_cast<const PbftShortNewView>(body);
  if (!short_new_views_) return;

  // A second NEW-VIEW for a known view matters only as evidence of equivocation.
  const AgentId leader = group_.primary(news->view);
  const auto assembled = assemblies_.find(news->view);
  if (!view_.is_ahead(news->view) || assembled != assemblies_.end()) {
    const PbftShortNewViewPtr& first = view_.is_ahead(news->view) ? assembled->second.news : new_view_.shortened;
    if (first && first->view == news->view && first->pledge().content != news->pledge().content &&
        view.crypto.verify(*news, leader))
      accuse_of_two(leader, first, news, out);
    return;
  }

  if (!view.crypto.verify(*news, leader))
    return accuse_sender(Offence::invalid_signature, from, {"", news->view, 0, {}}, body, out);
  if (!well_formed(*news, group_))
    return accuse(Offence::invalid_certificate, leader, news->pledge(), {body}, true, out);

  // A Byzantine primary can sign any number of these. It displaces only its own.
  std::erase_if(assemblies_, [&](const auto& each) { return group_.primary(each.first) == leader; });
  Assembly& assembly = assemblies_[news->view] = {.news = news};
  for (const PbftViewChangeName& name : news->view_changes) {
    const PbftViewChangePtr& known = changes_.of(view.peers.rank(name.signer));
    const bool named = known && known->view == news->view && known->digest() == name.digest;
    assembly.found.push_back(named ? known : nullptr);
    assembly.missing += !named;
  }

  if (assembly.missing == 0) return finish_assembly(view, news->view, out);
  // The missing view changes may never come, so the rest of the message is checked now.
  if (!has_signed_proposals(*news, group_, view.crypto)) {
    assemblies_.erase(news->view);
    return accuse(Offence::invalid_certificate, leader, news->pledge(), {body}, true, out);
  }

  // Missing view changes may just be slower than the primary's message.
  if (assemblies_.size() == 1) out.set_timer({kPbftAssemblyTimer}, resend_timer_.period() / 8);
}

/// Offers a valid view change to the NEW-VIEW that may be waiting for it.
void Pbft::assemble(const View& view, const PbftViewChangePtr& change, Outbox& out) {
  const auto assembly = assemblies_.find(change->view);
  PbftViewChangePtr* place = assembly == assemblies_.end() ? nullptr : assembly->second.place_of(*change);
  if (!place) return;
  *place = change;
  if (--assembly->second.missing == 0) finish_assembly(view, change->view, out);
}

void Pbft::finish_assembly(const View& view, std::uint64_t number, Outbox& out) {
  Assembly assembly = std::move(assemblies_.extract(number).mapped());
  if (!view_.is_ahead(number)) return;
  const PbftNewViewPtr news = share(
      PbftNewView{.view = number, .view_changes = std::move(assembly.found), .proposals = assembly.news->proposals});

  if (!proposes_as_obliged(*news, group_, view.crypto))
    return accuse_of_new_view(assembly.news, news->view_changes, out);

  leave_view(view);
  if (view.disk) store_new_view(view, news, assembly.news, out);
  enter_view(view, news, assembly.news, out);
}

void Pbft::accuse_of_new_view(const PbftShortNewViewPtr& news, std::vector<PbftViewChangePtr> named, Outbox& out) {
  const RecordPtr evidence = share(PbftNewViewEvidence{.news = news, .view_changes = std::move(named)});
  accuse(Offence::invalid_certificate, group_.primary(news->view), news->pledge(), {evidence}, true, out);
}

/// Asks a peer first, so that the primary does not have to serve all backups. Only the primary is sure to have V.
void Pbft::fetch_view_changes(const View& view, Outbox& out) {
  std::erase_if(assemblies_,
                [&](const auto& each) { return !view_.is_ahead(each.first) || each.second.fetches == kFetchesMax; });

  std::size_t most_missing = 0;
  for (auto& [number, assembly] : assemblies_) {
    PbftViewChangeFetch fetch;
    for (std::size_t i = 0; i < assembly.found.size(); i++)
      if (!assembly.found[i]) fetch.names.push_back(assembly.news->view_changes[i]);
    const AgentId peer = view.peers[(view.peers.rank(view.self) + rotation_.at(assembly.fetches / 2 + 1)) % n_];
    const bool ask_primary = assembly.fetches++ % 2 == 1 || peer == view.self;
    out.send(ask_primary ? group_.primary(number) : peer, share(std::move(fetch)));
    most_missing = std::max(most_missing, assembly.missing);
  }

  if (assemblies_.empty()) return;
  const MessageEstimate each = PbftViewChangeCost::of(changes_.first_for(assemblies_.begin()->first, 1)).change;
  const Duration answer = path_.round_trip({}, {.bytes = most_missing * each.bytes});
  pacing_.set_timer({kPbftAssemblyTimer}, std::max(resend_timer_.period() / 4, answer + answer / 4), out);
}

void Pbft::on_view_change_fetch(const View& view, AgentId from, const PbftViewChangeFetch& fetch, Outbox& out) const {
  if (fetch.names.empty()) {  // the answer to one of this replica's notices, which are paced
    if (!view_.active()) out.send(from, changes_.of(view.peers.rank(view.self)));
    return;
  }

  if (pacing_.congested_to(view, from) || fetch.names.size() > n_) return;
  const auto signer_of = [](const PbftViewChangePtr& change) { return change->signature.signer; };
  PbftViewChanges answer;
  for (const PbftViewChangeName& name : fetch.names) {
    if (!view.peers.contains(name.signer)) return;
    PbftViewChangePtr known = changes_.of(view.peers.rank(name.signer));
    if (new_view_.shortened && (!known || known->digest() != name.digest)) {
      const auto member = std::ranges::lower_bound(new_view_.full->view_changes, name.signer, {}, signer_of);
      if (member != new_view_.full->view_changes.end()) known = *member;
    }
    if (known && known->digest() == name.digest) answer.view_changes.push_back(std::move(known));
  }
  if (!answer.view_changes.empty()) out.send(from, share(std::move(answer)));
}

void Pbft::on_view_changes(const View& view, AgentId from, const PbftViewChanges& answer, Outbox& out) {
  for (const PbftViewChangePtr& change : answer.view_changes) {
    const auto awaits_it = [&](auto& each) { return change && each.second.place_of(*change) != nullptr; };
    const auto assembly = std::ranges::find_if(assemblies_, awaits_it);
    if (assembly == assemblies_.end()) continue;

    if (change->view == assembly->first && accusations_.verify(view, from, change, change->signature.signer, out) &&
        valid(*change, group_, view.crypto)) {
      assemble(view, change, out);
    } else {
      accuse_of_new_view(assembly->second.news, {change}, out);
      assemblies_.erase(assembly);
    }
  }
}

}  // namespace conclave
