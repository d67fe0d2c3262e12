//! Whose one hand-in is. Detection proposes, and the instructor's table has the last word.

use serde::{Deserialize, Serialize};
use unicode_normalization::UnicodeNormalization;

use super::attempts::Attempt;
use super::hand_in::{Author, HandIn};
use crate::decisions::known;
use crate::identity::{Fit, Identity, Kind, Scope};
use crate::line::Origin;
use crate::register::{Claim, Member, Register, Seat};
use crate::sender::{Platform, Sender, patterns};
use crate::table::refusal;
use crate::time::{Moment, Round};
use crate::unmatched::not_on_roster;
use course::error::Result;

/// In place of a student, it says that a hand-in is not to be graded.
pub const NOBODY: &str = "-";

/// What the instructor says about one hand-in.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct OwnerRow {
    /// Its row, in words.
    #[serde(skip)]
    pub place: String,
    /// Whether the row says that a dry run proposed its student by name alone.
    #[serde(skip)]
    pub is_by_name: bool,
    /// The cells that name its students.
    pub students: Vec<String>,
    pub attempt: Option<u64>,
    /// As a [`Moment`] is written.
    pub time: Option<String>,
}

/// A hand-in, and whose it is: a row of the table.
pub struct Ownership {
    pub(super) hand_in: HandIn,
    /// Its row in the instructor's table, in words.
    pub place: Option<String>,
    /// How its students were found.
    pub how: String,
    /// Whether they are, beyond doubt, the members of a group whose folder has only its name.
    is_by_group: bool,
    /// How it was matched, as whom and with whom, if the instructor should see that.
    pub weak: Option<(Fit, String, String)>,
    /// Why it may be someone else's, or why it is nobody's.
    pub doubt: Option<String>,
    pub(super) shares: Vec<Share>,
    attempt: Option<u64>,
    time: Option<Moment>,
    pub(super) is_skipped: bool,
    /// Whether there is a table, and it has no row for this.
    pub is_unlisted: bool,
    /// Whether the instructor says something else than detection.
    pub(super) is_changed: bool,
    /// Whether nothing but a guess says that it is one student's.
    pub(super) is_guess: bool,
}

/// One student's part in a hand-in.
#[derive(Clone)]
pub(super) struct Share {
    pub(super) member: Member,
    pub(super) called: String,
    /// Their label on the roster.
    pub(super) listed: Option<String>,
    /// What the download says about them, if it names them.
    author: Option<Author>,
}

impl Ownership {
    /// Its path in the download.
    pub fn path(&self) -> &str {
        &self.hand_in.path
    }

    /// When it was handed in, if that is known.
    pub(crate) fn time(&self) -> Option<&Moment> {
        self.time.as_ref()
    }

    /// The rows of its students.
    pub fn students(&self) -> impl Iterator<Item = &str> {
        self.shares.iter().map(|share| share.member.row.as_str())
    }

    /// Who this student is on the roster, if it is theirs and that is certain.
    pub fn listed(&self, student: &str) -> Option<&str> {
        let mut shares = self.shares.iter();
        shares
            .find(|share| share.member.row == student)?
            .listed
            .as_deref()
    }

    /// Whether it has students, or is meant to have none.
    pub(super) fn is_settled(&self) -> bool {
        !self.is_unlisted && (self.is_skipped || !self.shares.is_empty())
    }

    /// What a table would have to say to give this entry.
    pub(super) fn told(&self) -> OwnerRow {
        let students = self.students().chain(self.is_skipped.then_some(NOBODY));
        OwnerRow {
            place: String::new(),
            is_by_name: false,
            students: students.map(str::to_owned).collect(),
            attempt: self.attempt,
            time: self.time.as_ref().map(Moment::to_string),
        }
    }

    pub(super) fn uploader(&self) -> Option<String> {
        Some(self.hand_in.authors.first()?.sender.id.clone())
    }

    /// The entry that detection proposes.
    pub(super) fn detected(
        hand_in: HandIn,
        own: &[(&Claim, &Seat)],
        register: &mut Register<'_>,
    ) -> Ownership {
        let sender = hand_in.authors.first().map(|author| &author.sender);
        let mut entry = Ownership {
            how: sender.map_or("name of the file or folder".to_owned(), |sender| {
                format!("{} id", sender.platform.words())
            }),
            attempt: sender.and_then(|sender| sender.attempt.as_ref()?.parse().ok()),
            time: platform_time(&hand_in),
            is_guess: sender.is_none() && hand_in.plain.is_some(),
            doubt: own
                .is_empty()
                .then(|| "nothing says whose it is".to_owned()),
            hand_in,
            place: None,
            is_by_group: false,
            weak: None,
            shares: Vec::new(),
            is_skipped: false,
            is_unlisted: false,
            is_changed: false,
        };
        let mut hint = None;
        for (index, (claim, seat)) in own.iter().enumerate() {
            let (listed, row) = (&seat.listed, &seat.member.row);
            let share = |member, author| Share {
                member,
                called: claim.name.clone(),
                listed: None,
                author,
            };
            let author = entry.hand_in.authors.get(index).cloned();
            let is_moodle = claim
                .sender
                .as_ref()
                .is_some_and(|sender| sender.platform == Platform::Moodle);
            let group = claim
                .sender
                .as_ref()
                .filter(|_| is_moodle && listed.best.is_empty());
            let group = group
                .map(|sender| register.group(&sender.name))
                .unwrap_or_default();
            if !group.is_empty() && register.enrolled.is_current {
                entry.how = "group on the roster".to_owned();
                entry.is_by_group = true;
                entry
                    .shares
                    .extend(group.into_iter().map(|member| share(member, None)));
                continue;
            }
            entry.shares.push(share(seat.member.clone(), author));
            let person = listed.only().map(|person| &register.enrolled.all[person]);
            if let (Some(person), Some(Fit::Account), true) = (
                person,
                listed.fit,
                is_moodle && register.enrolled.is_current,
            ) {
                entry.time = person.time.as_deref().map(|time| Moment::stamp(time, None));
            }
            // A username that only begins an address counts as an id, but the instructor should see that match, too.
            let is_shown = |fit: &Fit| fit.is_weak() || *fit == Fit::Username;
            let on_roster = listed.fit.filter(is_shown).zip(person);
            let on_roster =
                on_roster.map(|(fit, person)| (fit, claim.name.clone(), person.label.clone()));
            entry.weak = on_roster
                .or(seat
                    .is_by_name
                    .then(|| (Fit::Name, claim.name.clone(), row.clone())))
                .or(entry.weak);
            entry.doubt = doubt(seat, register).or(entry.doubt);
            hint = hint.or_else(|| nearest_names(seat, register));
            if claim.sender.is_none()
                && claim.name.nfc().ne(row.nfc())
                && claim.longer_name != *row
                && entry.weak.is_none()
            {
                entry.weak = Some((Fit::Id, claim.name.clone(), row.clone()));
            }
        }
        entry.is_by_group &= entry.doubt.is_none() && hint.is_none() && entry.weak.is_none();
        entry.how = match (entry.doubt.as_ref().or(hint.as_ref()), &entry.weak) {
            (Some(doubt), _) => format!("check: {doubt}"),
            (_, Some((fit, _, whom))) => format!("{}: {whom}", fit.words()),
            _ => entry.how,
        };
        entry
    }

    /// Does what the instructor says.
    pub(super) fn follow(
        &mut self,
        told: OwnerRow,
        own: &[(&Claim, &Seat)],
        register: &mut Register<'_>,
    ) -> Result<()> {
        let detected = std::mem::take(&mut self.shares);
        self.is_skipped = told.students == [NOBODY];
        let cells = told.students.iter().filter(|_| !self.is_skipped);
        let is_row = |name: &str| detected.iter().any(|share| share.member.row == name);
        let names = cells.flat_map(|cell| {
            if is_row(cell) {
                vec![cell.as_str()]
            } else {
                cell.split(';').map(str::trim).collect()
            }
        });
        let names: Vec<&str> = names.filter(|name| !name.is_empty()).collect();
        let (mut is_changed, mut is_new, mut guessed) = (false, Vec::new(), None);
        for name in &names {
            let same = detected.iter().find(|share| share.member.row == *name);
            let member = match same {
                Some(share) => Some(share.member.clone()),
                None => known(name, register).map_err(|why| refusal(&told.place, &why))?,
            };
            // A dry run without the roster may have proposed the row of a namesake, whom an id now rules out.
            let is_stale = |share: &&Share| {
                let differs = |member: &Member| {
                    share
                        .member
                        .identity
                        .contradiction(&member.identity, Scope::Term)
                        .is_some()
                };
                share.called == *name
                    && member
                        .as_ref()
                        .is_none_or(|member| told.is_by_name && differs(member))
            };
            let same = same.or_else(|| detected.iter().find(is_stale));
            is_changed |= same.is_none();
            let share = same.cloned().unwrap_or_else(|| {
                let member = member.unwrap_or_else(|| {
                    is_new.push(*name);
                    register.admit(name)
                });
                guessed = guessed.take().or(member
                    .is_guessed_from(name)
                    .then(|| (Fit::Name, (*name).to_owned(), member.row.clone())));
                self.share(member, name, own, register)
            });
            if self.students().all(|row| row != share.member.row) {
                let called = (*name).to_owned();
                self.shares.push(Share { called, ..share });
            }
        }
        if is_changed || self.shares.len() != detected.len() || self.is_skipped {
            (self.is_changed, self.weak, self.how) = (true, guessed, "your choice".to_owned());
            self.is_by_group = false;
            let is_listed = !register.enrolled.all.is_empty();
            self.doubt = is_new
                .first()
                .filter(|_| is_listed)
                .map(|name| format!("{name} is not on the roster"));
        }
        if names.is_empty() && !self.is_skipped {
            self.doubt = Some("its row names no student".to_owned());
        }
        // Tables up to 0.1.4 show the platform's time without its offset.
        let is_shown = |time: &String| self.time.as_ref().is_some_and(|own| own.local == *time);
        let time = told.time.filter(|time| !is_shown(time));
        let time = time
            .map(|time| Moment::read(&time, Round::Down).map_err(|why| refusal(&told.place, &why)));
        let (attempt, time) = (
            told.attempt.or(self.attempt),
            time.transpose()?.or(self.time.clone()),
        );
        self.is_changed |= (attempt, &time) != (self.attempt, &self.time);
        (self.attempt, self.time, self.place, self.is_guess) =
            (attempt, time, Some(told.place), false);
        Ok(())
    }

    /// The share of a student whom the instructor has named. What is known about a sender holds for them only if that can be the
    /// same person. A differing address does not rule that out here, unless the roster has both.
    fn share(
        &self,
        member: Member,
        called: &str,
        own: &[(&Claim, &Seat)],
        register: &Register<'_>,
    ) -> Share {
        let person = register.enrolled.find(&member.identity).firm();
        let is_them = |(claim, seat): &(&Claim, &Seat)| {
            let are_two = seat
                .listed
                .firm()
                .zip(person)
                .is_some_and(|(one, other)| one != other);
            let differs = claim.identity.contradiction(&member.identity, Scope::Term);
            claim.identity.fit(&member.identity).is_some()
                && !are_two
                && !matches!(differs, Some(Kind::Account(_)))
        };
        let is_seated = |(_, seat): &(&Claim, &Seat)| seat.member.row == member.row;
        let index = own
            .iter()
            .position(is_seated)
            .or(own.iter().position(is_them));
        let author = index
            .and_then(|index| self.hand_in.authors.get(index))
            .cloned();
        let sender = index
            .filter(|_| author.is_some())
            .map(|index| &own[index].1.member.identity);
        let identity = sender.into_iter().fold(member.identity, Identity::and);
        Share {
            member: Member { identity, ..member },
            called: called.to_owned(),
            listed: None,
            author,
        }
    }

    pub(super) fn attempt(&self, share: &Share, is_alone: bool) -> Attempt {
        let first = self.hand_in.authors.first();
        // A group's folder stands for all its members.
        let feedback = share.author.as_ref().or(first.filter(|_| self.is_by_group));
        let sender = share
            .author
            .as_ref()
            .map(|author| &author.sender)
            .or(share.member.sender.as_ref());
        let time = self.time.as_ref().map(|time| time.local.clone());
        Attempt {
            sender: sent(
                &share.member.row,
                sender,
                time.clone()
                    .or(self.attempt.map(|number| number.to_string())),
                first.and_then(|author| author.sender.late),
            ),
            origin: Origin {
                paths: vec![self.hand_in.path.clone()],
                uploader: self.uploader(),
                feedback: feedback.and_then(|author| author.feedback.clone()),
                shared: self.shares.len() > self.hand_in.authors.len().max(1),
                identity: share.member.identity.clone(),
                utc_offset: self.time.as_ref().and_then(Moment::offset),
                ..Origin::default()
            },
            parts: vec![self.hand_in.part.clone()],
            number: self.attempt,
            time,
            exercise: None,
            is_guess: self.is_guess,
            is_alone,
        }
    }
}

/// When a platform's download says that this was handed in.
fn platform_time(hand_in: &HandIn) -> Option<Moment> {
    let author = hand_in.authors.first()?;
    Some(Moment::stamp(
        author.sender.time()?,
        author.utc_offset.as_deref(),
    ))
}

/// Why the instructor should look at a seat, if they should.
fn doubt(seat: &Seat, register: &Register<'_>) -> Option<String> {
    let listed = &seat.listed;
    if listed.best.len() > 1 {
        Some(format!(
            "on the roster, it fits {}",
            register.labels(&listed.best).join(" and ")
        ))
    } else if let (Some((person, kind)), true) = (listed.ruled_out.first(), listed.best.is_empty())
    {
        let label = register.labels(&[*person]).concat();
        Some(format!(
            "it resembles {label} on the roster, but the {} differs",
            kind.words()
        ))
    } else {
        let (row, alike) = (&seat.member.row, seat.alike.get(..3).unwrap_or(&seat.alike));
        (!alike.is_empty()).then(|| {
            format!(
                "{row} is a new row, but may be the same student as {}",
                alike.join(" or ")
            )
        })
    }
}

/// Says who on the roster comes closest to a sender who fits nobody there.
fn nearest_names(seat: &Seat, register: &Register<'_>) -> Option<String> {
    let roster = register.enrolled;
    if roster.all.is_empty() || !seat.listed.best.is_empty() {
        return None;
    }

    let nearest = roster.nearest(&seat.member.identity).into_iter();
    let nearest: Vec<String> = nearest.map(|student| roster.describe(student)).collect();
    Some(not_on_roster(&nearest))
}

/// A student's own sender, with the attempt and the lateness of a hand-in that may be someone else's.
pub(super) fn sent(
    row: &str,
    own: Option<&Sender>,
    attempt: Option<String>,
    late: Option<bool>,
) -> Option<Sender> {
    let other =
        (attempt.is_some() || late.is_some()).then(|| patterns::sender(Platform::Other, row, row));
    Some(Sender {
        attempt,
        late,
        ..own.cloned().or(other)?
    })
}
