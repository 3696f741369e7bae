using Sluice.Base;
using Sluice.Simulation.Runs;

namespace Sluice.Simulation.Faults;

/// <summary>Draws, turn by turn, what goes wrong while the node runs.</summary>
internal sealed class FaultInjector(World world, Machine machine, Disturbances disturbances)
{
    private const int TurnsPerEviction = 100;

    private readonly Prng _random = world.Stream("faults");

    public void Turn()
    {
        FaultRates rates = world.Options.Faults;
        disturbances.Turn();
        if (IsDue(rates.Drop)) world.Clients[_random.NextInt(world.Clients.Count)].Drop(reset: _random.NextInt(2) == 0);
        if (IsDue(rates.ClockJump)) disturbances.JumpClock();
        if (IsDue(rates.Pause)) disturbances.Pause();
        if (IsDue(rates.SlowThreads)) disturbances.HoldThreads();
        if (IsDue(rates.Stall)) disturbances.StallDisk();
        if (IsDue(TurnsPerEviction)) disturbances.EvictPages();
        if (IsDue(rates.DiskError)) disturbances.BreakDisk();
        if (IsDue(rates.FullDisk)) disturbances.FillDisk();
        if (IsDue(rates.Stop))
        {
            machine.Stop();
            machine.Start();
        }
        else if (IsDue(rates.PowerCut))
        {
            if (_random.NextInt(2) == 0)
            {
                machine.CutPowerSoon();
                return;
            }
            machine.CutPower();
            machine.Start();
        }
        else if (IsDue(rates.Kill) || (world.IsDamaged && _random.NextInt(200) == 0))
        {
            machine.Kill();
            machine.Start();
        }
    }

    private bool IsDue(int rate) => rate > 0 && _random.NextInt(rate) == 0;
}
